using System.Runtime.CompilerServices;
using Netcd.Client.Kv;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Watch;

/// <summary>The Watch service. All watches of a client share one stream. Thread-safe.</summary>
public sealed class WatchClient
{
    private readonly WatchStream _stream;
    private readonly KeyNamespace _keys;

    internal WatchClient(WatchStream stream, KeyNamespace keys) => (_stream, _keys) = (stream, keys);

    /// <summary>Watches keys from the current revision on. The watch starts when the enumeration does.</summary>
    /// <param name="range">The keys. A string selects one key.</param>
    /// <param name="cancellation">
    /// Cancels the watch, so that the sequence throws <see cref="OperationCanceledException"/>.
    /// </param>
    /// <inheritdoc cref="WatchAsync(WatchCreateRequest, WatchProgress?, CancellationToken)"/>
    public IAsyncEnumerable<WatchResponse> WatchAsync(KeyRange range, CancellationToken cancellation = default) =>
        WatchAsync(new WatchCreateRequest { Key = range.Start, RangeEnd = range.End }, null, cancellation);

    /// <summary>
    /// Watches keys, with all options of the gRPC request. If the connection or the member fails, the watch resumes on
    /// another member without missing or repeating a change.
    /// </summary>
    /// <param name="request">The keys to watch and the options. The request is copied.</param>
    /// <param name="progress">An object through which you can request progress notifications, or null.</param>
    /// <param name="cancellation">
    /// Cancels the watch, so that the sequence throws <see cref="OperationCanceledException"/>.
    /// </param>
    /// <returns>Batches of events in revision order, and progress notifications, which have no events.</returns>
    /// <exception cref="WatchCompactedException">
    /// Undelivered changes were compacted. Read the keys again and start a new watch.
    /// </exception>
    /// <exception cref="WatchCanceledException">The server canceled the watch for another reason.</exception>
    /// <exception cref="RpcException">The stream failed permanently.</exception>
    /// <example>
    /// <code>
    /// await foreach (WatchResponse batch in client.Watch.WatchAsync(KeyRange.Prefix("jobs/"), stop))
    /// {
    ///     foreach (Event change in batch.Events)
    ///     {
    ///         Console.WriteLine($"{change.Type} {change.Kv.Key.ToStringUtf8()}");
    ///     }
    /// }
    /// </code>
    /// </example>
    public IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest request, WatchProgress? progress = null, CancellationToken cancellation = default) =>
        WatchAsync(request, progress, withCreated: false, cancellation);

    /// <summary>Watches keys, and optionally starts the sequence with the response that confirms the watch.</summary>
    /// <param name="request">The keys to watch and the options. The request is copied.</param>
    /// <param name="progress">An object through which you can request progress notifications, or null.</param>
    /// <param name="withCreated">
    /// Whether to return the first response, which has no events and has <see cref="WatchResponse.Created"/> set.
    /// </param>
    /// <param name="cancellation">
    /// Cancels the watch, so that the sequence throws <see cref="OperationCanceledException"/>.
    /// </param>
    /// <inheritdoc cref="WatchAsync(WatchCreateRequest, WatchProgress?, CancellationToken)"/>
    public IAsyncEnumerable<WatchResponse> WatchAsync(
        WatchCreateRequest request,
        WatchProgress? progress,
        bool withCreated,
        CancellationToken cancellation = default) =>
        ReadAsync(request, progress, withCreated, withResumed: false, cancellation);

    /// <summary>
    /// Watches keys and also returns a response with <see cref="WatchResponse.Created"/> each time the watch is
    /// established, at first and after every reconnect. The cluster may have been restored from a backup in between.
    /// </summary>
    internal IAsyncEnumerable<WatchResponse> WatchWithResumesAsync(
        WatchCreateRequest request, WatchProgress? progress, CancellationToken cancellation) =>
        ReadAsync(request, progress, withCreated: true, withResumed: true, cancellation);

    private async IAsyncEnumerable<WatchResponse> ReadAsync(
        WatchCreateRequest request,
        WatchProgress? progress,
        bool withCreated,
        bool withResumed,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        WatchSubscription watch = _stream.Add(_keys.Hide(request.Clone()), withCreated, withResumed);
        progress?.Attach(watch);
        try
        {
            // Each async method that an idle watch waits in costs it about 200 bytes, so the loop is here.
            using CancellationTokenRegistration waking = watch.WakeAt(cancellation);
            while (true)
            {
                if (watch.TakeOrWait(out WatchResponse response, cancellation) is { } change)
                {
                    await change.ConfigureAwait(false);
                }
                else
                {
                    _keys.Show(response);
                    yield return response;
                }
            }
        }
        finally
        {
            _stream.Remove(watch);
        }
    }
}
