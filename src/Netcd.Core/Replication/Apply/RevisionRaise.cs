using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Apply;

/// <summary>Applies a <see cref="RaiseEntry"/>. Apply loop only.</summary>
internal sealed class RevisionRaise(BackendStore backend, MvccStore store, AuthStore auth, ILog log)
{
    /// <summary>Raises the revision if a lease checkpoint asks for that.</summary>
    public void Apply(ReadOnlySpan<byte> checkpoint)
    {
        // A proposal can arrive twice.
        if (RaiseEntry.ReadingIn(checkpoint) is not { } reading
            || (reading > 0 && RestoreRecord.Read(backend) == new RestoreRecord(reading)))
        {
            return;
        }

        long revision = RevisionClock.After(store.AppliedRevision, reading);
        store.Raise(revision);
        new RestoreRecord(revision).Write(backend);
        auth.MarkRestored();
        log.Info(
            "raised the revision and marked the history as compacted, because writes may have been lost",
            [("revision", revision)]);
    }
}
