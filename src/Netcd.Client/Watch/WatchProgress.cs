using Netcd.Protocol.Rpc;

namespace Netcd.Client.Watch;

/// <summary>
/// Requests progress notifications for a running watch. Pass it to one call of
/// <see cref="WatchClient.WatchAsync(WatchCreateRequest, WatchProgress?, CancellationToken)"/>. Thread-safe.
/// </summary>
public sealed class WatchProgress
{
    private volatile WatchSubscription? _watch;

    /// <summary>Returns when a member last responded while it served the watch.</summary>
    internal DateTimeOffset LastContact() => _watch?.LastContact ?? default;

    /// <summary>
    /// Requests a progress notification. It arrives in the watch's sequence as a response without events, after all
    /// changes up to its revision. Does nothing while the watch is disconnected.
    /// </summary>
    public Task RequestAsync()
    {
        _watch?.RequestProgress();
        return Task.CompletedTask;
    }

    internal void Attach(WatchSubscription watch) => _watch = watch;
}
