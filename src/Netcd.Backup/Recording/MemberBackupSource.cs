using System.ComponentModel;
using Netcd.Core.Backend;
using Netcd.Core.LocalMember;
using Netcd.Core.World;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;

namespace Netcd.Backup.Recording;

/// <summary>A member of this process: every write to its database is recorded, so keys, leases, users and compactions alike.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MemberBackupSource(EtcdMember member) : IBackupSource
{
    /// <summary>Whether the member began without data, rather than from a restore.</summary>
    internal bool BeganEmpty => member.BeganEmpty;

    /// <inheritdoc/>
    public async Task<(ulong ClusterId, ulong MemberId)> FollowAsync(ChangeBuffer changes, CancellationToken cancellation)
    {
        if (!await CatchUpAsync(changes, cancellation))
        {
            throw new IOException("this member has lost contact with its cluster");
        }

        lock (member.Backend.Gate)
        {
            changes.Begin((long)member.Backend.ConsistentIndex, member.Store.AppliedRevision);
            member.Backend.SetJournal(changes);
        }

        return (member.ClusterId, member.MemberId);
    }

    /// <inheritdoc/>
    public async Task<bool> CatchUpAsync(ChangeBuffer changes, CancellationToken cancellation)
    {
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
        return new SourceImage(image.Read, (long)image.ConsistentIndex, image.Dispose)
        {
            ScratchPath = member.TemporaryPath("backup"),
            Transfer = image.Transfer,
        };
    }

    /// <inheritdoc/>
    public Task<bool> LacksAsync(KeyValue put, CancellationToken cancellation) =>
        CheckAsync(image => image.Lacks(put), cancellation);

    /// <inheritdoc/>
    public Task<bool> HasCompactedAsync(long revision, KeyValue? put, CancellationToken cancellation) =>
        CheckAsync(image => image.HasCompacted(revision, put), cancellation);

    private async Task<bool> CheckAsync(Func<SourceImage, bool> check, CancellationToken cancellation)
    {
        using SourceImage image = await OpenImageAsync(cancellation);
        try
        {
            return check(image);
        }
        catch (Storage.InvalidDatabaseException)
        {
            // A damaged record proves nothing, and must not keep the changes from being recorded.
            return false;
        }
    }
}
