using Netcd.Backup.Restoring;
using Netcd.Core.Host;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;

namespace Netcd.Backup.Recording;

/// <summary>A member of this process: every write to its database is recorded, so keys, leases, users and compactions alike.</summary>
internal sealed class MemberBackupSource(EtcdMember member) : IBackupSource
{
    private const string Outvoted = "this member has different keys than the majority";

    bool IBackupSource.WasBootstrapped => member.WasBootstrapped;

    /// <inheritdoc/>
    public bool IsOutvoted => member.RefusesKeys.IsCompleted && member.Agreement.Cause is { IsOutvoted: true };

    DateTimeOffset? IBackupSource.LastRepair() => member.ReadLastRepair();

    /// <inheritdoc/>
    public async Task<(ulong ClusterId, ulong MemberId)> FollowAsync(ChangeBuffer changes, CancellationToken cancellation)
    {
        if (!await CatchUpAsync(changes, cancellation))
        {
            throw new IOException(IsOutvoted ? Outvoted : "this member has lost contact with its cluster");
        }

        lock (member.Backend.Gate)
        {
            // The backend has the snapshot's index already, but the store still has the revision from before it.
            if (member.Store.IsReplacing)
            {
                throw new IOException("this member is installing a snapshot from its leader");
            }

            (changes.Fingerprint, changes.Continuity) = (() => member.Store.AppliedFingerprint, member.Store.Reloads);
            changes.Begin((long)member.Backend.ConsistentIndex, member.Store.AppliedRevision);
            member.Backend.SetJournal(changes);
        }

        return (member.ClusterId, member.MemberId);
    }

    /// <inheritdoc/>
    public async Task<bool> CatchUpAsync(ChangeBuffer changes, CancellationToken cancellation)
    {
        if (IsOutvoted)
        {
            changes.Close(Outvoted);
            return false;
        }

        Task<EtcdError> barrier = WaitAsync();
        await barrier.WaitOrCancelAsync(cancellation);
        return await barrier == EtcdError.None;

        // AsTask would leave the world's scheduler.
        async Task<EtcdError> WaitAsync() => await member.Kv.ReadBarrierAsync();
    }

    /// <inheritdoc/>
    public async Task<SourceImage> OpenImageAsync(CancellationToken cancellation)
    {
        BackendImage image = await member.Backend.OpenImageAsync();
        var opened = new SourceImage(image.Read, (long)image.ConsistentIndex, image.Dispose)
        {
            ScratchPath = member.TemporaryPath("backup"),
            Transfer = image.Transfer,
            V2 = member.V2.BackupView,
        };

        // The image can have changes that readers see only after the barrier.
        if (UnlessDamaged(() => opened.Revision > member.Store.CurrentRevision))
        {
            await member.Kv.ReadBarrierAsync();
        }

        opened.Fingerprint = UnlessDamaged(() => member.Store.FingerprintAt(opened.Revision));
        return opened;
    }

    /// <inheritdoc/>
    public Task<bool> LacksAsync(KeyValue put, CancellationToken cancellation) =>
        Task.FromResult(UnlessDamaged(() => !Has(put) && put.ModRevision >= member.Store.CompactedRevision));

    /// <inheritdoc/>
    public Task<bool> HasCompactedAsync(long revision, KeyValue? put, CancellationToken cancellation) =>
        Task.FromResult(put is null ? revision < member.Store.CompactedRevision
            : !UnlessDamaged(() => Has(put)) && put.ModRevision <= member.Store.CompactedRevision);

    /// <summary>Returns a path beside the database. The next start deletes a file that is left there.</summary>
    public string ProofPath => member.TemporaryPath("proof");

    /// <summary>The current size of the member's database, in bytes.</summary>
    public long DatabaseSize => member.Backend.Size;

    /// <summary>Whether the member's version has v2 keys.</summary>
    public bool HasV2 => member.V2.BackupView is not null;

    /// <summary>Returns what makes a long read yield to the member's clients.</summary>
    public PacedTransfer NewTransfer(IWorld world) => new(member.Backend.Pace, world);

    /// <summary>Returns the position, the revision and the digest of the member's data between two entries.</summary>
    /// <remarks>It blocks. The result is meaningless if the timeline has ended.</remarks>
    public (long Position, long Revision, DataDigest Digest) Capture()
    {
        (long position, long revision, DataDigest digest, V2View? v2) = (0, 0, default, null);
        lock (member.Backend.Gate)
        {
            (position, revision) = ((long)member.Backend.ConsistentIndex, member.Store.AppliedRevision);
            (digest, v2) = (DataDigest.Of(member.Store.AppliedFingerprint, member.Backend), member.V2.BackupView);
        }

        return (position, revision, digest.With(v2, isShortened: false));
    }

    long? IBackupSource.FingerprintAt(long revision) => UnlessDamaged(() => member.Store.FingerprintAt(revision));

    // A damaged record proves nothing, and must not keep the changes from being recorded.
    private static T? UnlessDamaged<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is Storage.InvalidDatabaseException or InvalidDataException)
        {
            return default;
        }
    }

    private bool Has(KeyValue put) =>
        member.Store.GetAt(put.Key.Span, Math.Max(put.ModRevision, member.Store.CompactedRevision)) is { } pair
        && put.Equals(KeyValue.Parser.ParseFrom(pair));
}
