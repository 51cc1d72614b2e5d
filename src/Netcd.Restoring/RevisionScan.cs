using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Client.Watch;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Restoring;

/// <summary>Reads changes of the past, which every etcd tells by a watch that begins there.</summary>
/// <param name="client">Makes the calls.</param>
/// <param name="isNetcd">Whether the server is one of netcd.</param>
internal sealed class RevisionScan(EtcdClient client, bool isNetcd)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Servers before 3.4.25 and 3.5.8 may tell their progress before changes of the past, which they look for every 100 ms.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(300);

    /// <summary>How long one scan may take.</summary>
    public TimeSpan Timeout { get; init; } = Patience;

    /// <summary>Oldest revision that can be read; 0: none was compacted away. Known after a scan that began before it.</summary>
    public long CompactedAt { get; private set; }

    /// <summary>Reads changes in their order.</summary>
    /// <param name="range">Of these keys.</param>
    /// <param name="from">First revision; if it is compacted away, the oldest that is left.</param>
    /// <param name="until">Last revision.</param>
    /// <param name="onlyDeletions">Whether to leave out writes, and to read what was deleted.</param>
    /// <param name="take">Gets each change; false ends the scan.</param>
    /// <param name="cancellation">Gives it up.</param>
    /// <returns>Whether it came to its end in time.</returns>
    /// <exception cref="Rpc.RpcException">The cluster does not answer.</exception>
    /// <exception cref="WatchCanceledException">The keys are not for this user.</exception>
    public async Task<bool> ReadAsync(KeyRange range, long from, long until, bool onlyDeletions, Func<Event, bool> take, CancellationToken cancellation)
    {
        var request = new WatchCreateRequest { Key = range.Start, RangeEnd = range.End, StartRevision = Math.Max(1, from), PrevKv = onlyDeletions, Fragment = true };
        if (onlyDeletions)
        {
            request.Filters.Add(WatchCreateRequest.Types.FilterType.Noput);
        }

        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        ended.CancelAfter(Timeout);
        try
        {
            return await FollowAsync(request, until, take, ended.Token);
        }
        catch (WatchCompactedException e) when (e.CompactRevision > request.StartRevision)
        {
            CompactedAt = e.CompactRevision;
            return e.CompactRevision > until || await ReadAsync(range, e.CompactRevision, until, onlyDeletions, take, cancellation);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>
    /// Returns the value with which a key entered a scan, or null if it had none. A watch does not deliver that value,
    /// although a compaction keeps it. Call this after the scan.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="from">The revision from which the scan was asked to read.</param>
    /// <param name="cancellation">Cancels the read.</param>
    /// <exception cref="Rpc.RpcException">The cluster does not respond.</exception>
    public async Task<KeyValue?> ReadInitialAsync(EtcdBytes key, long from, CancellationToken cancellation)
    {
        long first = Math.Max(from, CompactedAt);
        if (first <= 1)
        {
            return null;
        }

        try
        {
            var request = new RangeRequest { Key = key, Revision = first };
            return (await client.Kv.GetAsync(request, cancellation)).Kvs.FirstOrDefault(kv => kv.ModRevision < first);
        }
        catch (Rpc.RpcException e) when (e.Code == Rpc.RpcStatusCode.OutOfRange)
        {
            // Another compaction has followed the scan.
            return null;
        }
    }

    private async Task<bool> FollowAsync(WatchCreateRequest request, long until, Func<Event, bool> take, CancellationToken cancellation)
    {
        var progress = new WatchProgress();
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task asking = AskAsync(progress, done.Token);
        long lastEvent = client.Options.Clock.GetTimestamp();
        try
        {
            await foreach (WatchResponse batch in client.Watch.WatchAsync(request, progress, cancellation))
            {
                foreach (Event change in batch.Events)
                {
                    if (change.Kv.ModRevision > until || !take(change))
                    {
                        return true;
                    }
                }

                // A server tells its progress when the watch has arrived in the present.
                if (batch.Events.Count > 0)
                {
                    lastEvent = client.Options.Clock.GetTimestamp();
                }
                else if (batch.Header.Revision >= until && (isNetcd || client.Options.Clock.GetElapsedTime(lastEvent) > Silence))
                {
                    return true;
                }
            }

            return false;
        }
        finally
        {
            await done.CancelAsync();
            await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task AskAsync(WatchProgress progress, CancellationToken cancellation)
    {
        while (true)
        {
            await Task.Delay(AskInterval, client.Options.Clock, cancellation);
            await progress.RequestAsync();
        }
    }
}
