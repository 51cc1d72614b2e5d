using Netcd.Protocol.Mvcc;

namespace Netcd.Backup.Recording;

/// <summary>What is backed up. Changes have growing positions: indexes of the log, or revisions.</summary>
internal interface IBackupSource
{
    /// <summary>Whether the source has bootstrapped its cluster, without data, in this process.</summary>
    internal bool WasBootstrapped => false;

    /// <summary>Whether a majority of the cluster says that the source has the wrong keys.</summary>
    internal bool IsOutvoted => false;

    /// <summary>Returns when the source last gave up an outvoted database, or null. Blocks.</summary>
    internal DateTimeOffset? LastRepair() => null;

    /// <summary>Whether changes of users and roles reach the backup only with a full copy.</summary>
    internal bool MissesAccessChanges => false;

    /// <summary>Checks whether users or roles have changed since the last image. Never throws.</summary>
    internal Task<bool> HasAccessChangedAsync(CancellationToken cancellation) => Task.FromResult(false);

    /// <summary>Returns the fingerprint at a revision before the timeline, or null if unknown. Blocks.</summary>
    internal long? FingerprintAt(long revision) => null;

    /// <summary>Waits until the source is up to date, begins the buffer there, and writes every later change into it until it is closed.</summary>
    /// <returns>Whose changes these are; the member is 0 for a client.</returns>
    Task<(ulong ClusterId, ulong MemberId)> FollowAsync(ChangeBuffer changes, CancellationToken cancellation);

    /// <summary>Waits until the buffer has everything that the cluster had committed at the call.</summary>
    /// <returns>False when the cluster does not confirm it.</returns>
    Task<bool> CatchUpAsync(ChangeBuffer changes, CancellationToken cancellation);

    /// <summary>Freezes the database as it is now.</summary>
    Task<SourceImage> OpenImageAsync(CancellationToken cancellation);

    /// <summary>Checks whether the history of the source lacks a put that an earlier timeline recorded.</summary>
    /// <returns>True only if that is certain, so false if the revision of the put was compacted.</returns>
    Task<bool> LacksAsync(KeyValue put, CancellationToken cancellation) => Task.FromResult(false);

    /// <summary>Checks whether a compaction has removed the evidence that the source continues a timeline.</summary>
    /// <param name="revision">The last revision of that timeline.</param>
    /// <param name="put">Its last put, or null if that is unknown.</param>
    /// <param name="cancellation">Cancels the check.</param>
    /// <returns>True if the revision is compacted and the put has not survived the compaction.</returns>
    Task<bool> HasCompactedAsync(long revision, KeyValue? put, CancellationToken cancellation) =>
        Task.FromResult(false);
}
