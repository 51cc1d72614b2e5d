namespace Netcd.Core.State.Watch;

/// <summary>The limits and intervals of the watch hub. The defaults match etcd's.</summary>
internal sealed record WatchOptions
{
    /// <summary>The shortest <see cref="ProgressInterval"/>. Smaller values are raised to it.</summary>
    public static readonly TimeSpan MinProgressInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The interval at which an idle, synced watcher with <c>progress_notify</c> receives an empty response. Up to 10%
    /// is added as jitter.
    /// </summary>
    public TimeSpan ProgressInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The size in bytes at which responses are split for watchers with <c>fragment</c>: <c>--max-request-bytes</c>
    /// plus 512 KiB.
    /// </summary>
    public int FragmentBytes { get; init; } = (1536 + 512) * 1024;

    /// <summary>
    /// The number of event responses that a stream may queue before its watchers are parked. It is checked once per
    /// revision, so a single revision may exceed it. Responses that differ only in the watch ID count as one.
    /// </summary>
    public int MaxQueuedResponses { get; init; } = 128;

    /// <summary>
    /// The event bytes that a stream may queue before its watchers are parked. Responses that differ only in the watch
    /// ID count once, and a new revision counts as at most half of the limit.
    /// </summary>
    public int MaxQueuedBytes { get; init; } = 1024 * 1024;

    /// <summary>
    /// The number of responses to client requests that may be queued before <see cref="WatchStream.WaitForRoomAsync"/>
    /// blocks.
    /// </summary>
    public int MaxQueuedAnswers { get; init; } = 128;

    /// <summary>The maximum number of revisions in one catch-up scan, and therefore in one response.</summary>
    public int MaxRevisionsPerScan { get; init; } = 1000;

    /// <summary>The event bytes after which a catch-up scan ends at the next revision boundary.</summary>
    public int MaxBytesPerScan { get; init; } = 1024 * 1024;

    /// <summary>
    /// The number of recent changes kept in memory while a watcher is lagging, so that it can become synced without a
    /// gap.
    /// </summary>
    public int MaxRecentChanges { get; init; } = 1000;

    /// <summary>The maximum total size in bytes of the recent changes.</summary>
    public int MaxRecentBytes { get; init; } = 1024 * 1024;

    /// <summary>
    /// Returns whether to cancel the watchers that need a damaged page. Otherwise their streams are closed, so that
    /// the clients resume at another member.
    /// </summary>
    public required Func<bool> CancelsOnDamage { get; init; }
}
