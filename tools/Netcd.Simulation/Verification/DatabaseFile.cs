using System.Text;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Mvcc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Verification;

/// <summary>Judges a database that a tool has made.</summary>
internal static class DatabaseFile
{
    private static readonly (BucketId Id, string Name)[] Compared =
        [(BucketId.Lease, "lease"), (BucketId.Auth, "auth"), (BucketId.AuthUsers, "authUsers"), (BucketId.AuthRoles, "authRoles"), (BucketId.Alarm, "alarm")];

    /// <summary>Leases, users, roles and alarms of a running member.</summary>
    public static string RecordsOf(BackendStore backend) => Describe((bucket, visit) => backend.ForEach(bucket.Id, visit));

    /// <summary>The same of a file.</summary>
    public static string RecordsOf(IDisk disk, string path) => Describe((bucket, visit) => ForEach(disk, path, bucket.Name, visit));

    /// <summary>Whether the file has exactly the pairs that the cluster had at a revision.</summary>
    public static bool HasPairsOf(Truth truth, long revision, IDisk disk, string path)
    {
        Dictionary<string, KeyValue?> expected = [], found = [];
        foreach (TruthChange change in truth.Revisions.TakeWhile(known => known.Revision <= revision).SelectMany(static known => known.Changes))
        {
            expected[change.Key] = change.IsDelete ? null : change.Pair;
        }

        ForEach(disk, path, "key", (key, value) =>
        {
            if (RevisionKey.TryRead(key, out Revision at, out bool isTombstone) && at.Main <= revision && KeyValue.Parser.ParseFrom(value) is var pair)
            {
                found[Encoding.Latin1.GetString(pair.Key.Span)] = isTombstone ? null : pair;
            }

            return true;
        });
        return expected.Values.OfType<KeyValue>().ToHashSet().SetEquals(found.Values.OfType<KeyValue>());
    }

    private static string Describe(Action<(BucketId Id, string Name), BackendVisitor> forEach)
    {
        var text = new StringBuilder();
        Array.ForEach(Compared, bucket => forEach(bucket, (key, value) =>
        {
            text.Append($"{bucket.Name} {Convert.ToHexString(key)}={Convert.ToHexString(value)}; ");
            return true;
        }));
        return text.ToString();
    }

    private static void ForEach(IDisk disk, string path, string bucket, BackendVisitor visit)
    {
        using BoltDatabase database = OfflineDatabase.Open(disk, path, NullLog.Instance);
        using ReadTransaction read = database.BeginRead();
        if (read.TryGetBucket(Encoding.ASCII.GetBytes(bucket), out ReadBucket found))
        {
            found.ForEach((key, value, _) => visit(key, value));
        }
    }
}
