using System.Globalization;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Apply;

/// <summary>Owns the raise of the revision, with which a cluster continues from data that may lack writes.</summary>
/// <remarks>
/// Every raise is a <see cref="RaiseEntry"/>, so that all members make it at the same index. A forced start and a
/// takeover append that entry to their log. A restore cannot, because its members are restored at different times. It
/// bumps the database as etcd's tool does, which also protects members that run etcd, and leaves the entry to the first
/// leader.
/// </remarks>
internal sealed class RevisionRaise(BackendStore backend, MvccStore store, AuthStore auth, ILog log)
{
    /// <summary>Bumps a database that no member has open, and asks its cluster for a raise.</summary>
    /// <param name="database">The database.</param>
    /// <param name="bumped">The revision at which etcd would continue.</param>
    /// <param name="used">The highest revision that clients are known to have seen, or 0.</param>
    public static void Prepare(IBackendWriter database, long bumped, long used)
    {
        database.Put(BucketId.Key, CompactionMeta.Encode(bumped), []);
        database.Put(BucketId.Meta, CompactionMeta.Scheduled, CompactionMeta.Encode(bumped));
        new RestoreRecord(bumped, MustPass: Math.Max(bumped, used)).Write(database);
    }

    /// <summary>Reads the clock for a raise, and warns if the date cannot be right.</summary>
    public static long ReadClock(TimeProvider clock, ILog log)
    {
        long reading = RevisionClock.Read(clock);
        if (reading == 0)
        {
            log.Warn(
                "the date is implausible, so the revision rises by only about a billion and may stay below that of "
                + "an earlier restore; correct the date, and restore again if there was one",
                [("date", clock.GetUtcNow().ToString("O", CultureInfo.InvariantCulture))]);
        }

        return reading;
    }

    /// <summary>Raises the revision if a lease checkpoint asks for that. Apply loop only.</summary>
    public void Apply(ReadOnlySpan<byte> checkpoint)
    {
        // A proposal can arrive twice.
        if (RaiseEntry.ReadingIn(checkpoint) is not { } reading
            || (reading > 0 && RestoreRecord.Read(backend) == new RestoreRecord(reading)))
        {
            return;
        }

        long revision = RevisionClock.After(store.AppliedRevision, reading);
        store.Raise(revision, RaiseEntry.LeavesRecord(checkpoint));
        var record = new RestoreRecord(revision);
        record.Write(backend);
        auth.OnRaised(record);
        log.Info(
            "raised the revision and marked the history as compacted, because writes may have been lost",
            [("revision", revision)]);
    }
}
