using System.Collections.Concurrent;
using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Connection;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>
/// A client's watch stream. One task reads its requests, one writes what the shared watches have for it. A client that does not read
/// is cut off when its queue is full: it comes back and goes on where it was.
/// </summary>
/// <param name="call">The stream.</param>
/// <param name="watches">Feeds the watchers.</param>
/// <param name="views">The cluster.</param>
/// <param name="written">The revision that progress notifications should cover.</param>
internal sealed class ProxyWatchStream(RpcCall call, SharedWatches watches, CallerViews views, WrittenRevision written)
{
    private const int MaxQueued = 1024;
    private const int FlushBytes = 64 << 10;
    private const long NoWatch = -1;
    private const int MaxProgressRounds = 20;

    private static readonly ByteString ZeroByte = ByteString.CopyFrom(0);
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(1);

    private readonly Channel<WatchResponse> _responses = Channel.CreateBounded<WatchResponse>(new BoundedChannelOptions(MaxQueued) { SingleReader = true });
    private readonly ConcurrentDictionary<long, ProxyWatcher> _watchers = new();
    private readonly string _token = CallerViews.TokenOf(call);
    private readonly Channel<bool> _progressRequests = Channel.CreateBounded<bool>(1);
    private long _nextId;
    private long _newestEvent;
    private bool _wasTokenAccepted;

    /// <summary>Keeps a watcher's responses and its revision in step. Take it after the lock of a group.</summary>
    public Lock Gate { get; } = new();

    /// <summary>Serves the stream until the client or the proxy ends it.</summary>
    public async Task RunAsync()
    {
        Task writing = call.SuperviseWriterAsync(WriteAsync());
        Task reporting = call.SuperviseWriterAsync(ReportProgressAsync());
        try
        {
            while (await call.ReadAsync() is { IsEnd: false } message)
            {
                await HandleAsync(WatchRequest.Parser.ParseFrom(message.Payload));
            }

            // The client has half-closed; its watches go on.
            await writing.WaitAsync(call.Cancellation);
        }
        finally
        {
            foreach (ProxyWatcher watcher in _watchers.Values)
            {
                watches.Remove(watcher, tellsClient: false);
            }

            _responses.Writer.TryComplete();
            _progressRequests.Writer.TryComplete();
            await Task.WhenAll(writing, reporting);
        }
    }

    /// <summary>Queues a response. Any thread.</summary>
    public void Send(WatchResponse response)
    {
        lock (Gate)
        {
            _newestEvent = Math.Max(_newestEvent, response.Events is [.., var last] ? last.Kv.ModRevision : 0);
            if (!_responses.Writer.TryWrite(response))
            {
                Disconnect("the client is not reading its watch responses");
            }
        }
    }

    /// <summary>
    /// Ends the stream so that the client reconnects. The writer sends the status after the queued responses, because
    /// a stream that is aborted during a write can only be reset, which clients report as <c>Internal</c>.
    /// </summary>
    public void Disconnect(string reason) =>
        _responses.Writer.TryComplete(new RpcException(RpcStatusCode.Unavailable, $"grpc-proxy: {reason}"));

    /// <summary>
    /// Ends the stream if a refusal means that its token, which was accepted before, is no longer valid. Only the
    /// client can log in again, and it does so for a new stream. Returns whether the stream has ended.
    /// </summary>
    public bool EndIfTokenIsLost(string refusal)
    {
        bool isLost = _wasTokenAccepted && IsAboutToken(refusal);
        if (isLost)
        {
            Disconnect("the cluster no longer accepts the token of this stream");
        }

        return isLost;
    }

    /// <summary>The watcher has been ended by the cluster.</summary>
    public void Forget(long id) => _watchers.TryRemove(id, out _);

    private async Task HandleAsync(WatchRequest request)
    {
        switch (request.RequestUnionCase)
        {
            case WatchRequest.RequestUnionOneofCase.CreateRequest:
                await CreateAsync(request.CreateRequest);
                break;
            case WatchRequest.RequestUnionOneofCase.CancelRequest when _watchers.TryRemove(request.CancelRequest.WatchId, out ProxyWatcher? watcher):
                watches.Remove(watcher, tellsClient: true);
                break;
            case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                _progressRequests.Writer.TryWrite(true);
                break;
        }
    }

    private async Task CreateAsync(WatchCreateRequest request)
    {
        // An empty key is the first key there can be, for etcd as for its permissions.
        request.Key = request.Key.IsEmpty ? ZeroByte : request.Key;
        string? refusal = request.StartRevision < 0 ? EtcdError.Compacted.Message() : IsReversed(request) ? "" : await WhyForbiddenAsync(request);
        if (request.WatchId != 0 && _watchers.ContainsKey(request.WatchId))
        {
            refusal ??= "mvcc: duplicate watch ID provided on the WatchStream";
        }

        if (refusal is not null)
        {
            // The queue of a stream that has ended takes no response.
            EndIfTokenIsLost(refusal);
            Send(new WatchResponse { Header = new ResponseHeader(), WatchId = NoWatch, Created = true, Canceled = true, CancelReason = refusal });
            return;
        }

        while (request.WatchId == 0 && _watchers.ContainsKey(_nextId))
        {
            _nextId++;
        }

        long id = request.WatchId != 0 ? request.WatchId : _nextId++;
        var watcher = new ProxyWatcher(this, id, request, new WatchTarget(request.Key, request.RangeEnd, _token));
        _watchers[id] = watcher;
        watches.Add(watcher);
    }

    private static bool IsAboutToken(string refusal) =>
        AuthTokenSource.FromReason(refusal, static () => false) is not null;

    private static bool IsReversed(WatchCreateRequest request) =>
        !request.RangeEnd.IsEmpty && request.RangeEnd != ZeroByte && request.RangeEnd.Span.SequenceCompareTo(request.Key.Span) <= 0;

    private async Task<string?> WhyForbiddenAsync(WatchCreateRequest request)
    {
        EtcdClient cluster = views.For(_token);
        try
        {
            var probe = new RangeRequest { Key = request.Key, RangeEnd = request.RangeEnd, Serializable = true, CountOnly = true, Limit = 1 };
            await cluster.Kv.GetAsync(probe, call.Cancellation);
            _wasTokenAccepted = true;
            return null;
        }
        catch (RpcException e)
        {
            // Clients recognize a bad token by the text that a member sends.
            return IsAboutToken(e.Message) ? e.Status.ToString() : e.Message;
        }
    }

    /// <summary>Answers progress requests. As a member does, it drops them while a watcher is catching up.</summary>
    private async Task ReportProgressAsync()
    {
        await foreach (bool _ in _progressRequests.Reader.ReadAllAsync(call.Cancellation))
        {
            long wanted = written.Value;
            for (int round = 1; round <= MaxProgressRounds && !_watchers.IsEmpty; round++)
            {
                Task synced = Task.WhenAll(_watchers.Values.Select(
                    watcher => watches.SyncAsync(watcher).WaitAsync(ProgressTimeout, call.Cancellation)));
                await synced.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (round == MaxProgressRounds)
                {
                    written.Forget(wanted);
                    wanted = 0;
                }

                if (!synced.IsCompletedSuccessfully || TrySendProgress(wanted))
                {
                    break;
                }

                await Task.Delay(TimeSpan.FromMilliseconds(round), call.Cancellation);
            }
        }
    }

    /// <summary>
    /// A client resumes all its watches from the notified revision. That must therefore be neither above any watcher's
    /// revision, which would lose events, nor below an event that was sent, which would repeat it.
    /// </summary>
    private bool TrySendProgress(long wanted)
    {
        lock (Gate)
        {
            if (_watchers.Values.MinBy(static watcher => watcher.SyncedTo) is not { SyncedTo: > 0 } slowest
                || slowest.SyncedTo < Math.Max(wanted, _newestEvent))
            {
                return false;
            }

            Send(new() { Header = new(slowest.LastHeader) { Revision = slowest.SyncedTo }, WatchId = NoWatch });
            return true;
        }
    }

    private async Task WriteAsync()
    {
        while (await _responses.Reader.WaitToReadAsync(call.Cancellation))
        {
            int unsent = 0;
            while (unsent < FlushBytes && _responses.Reader.TryRead(out WatchResponse? response))
            {
                call.Write(response);
                unsent += call.SentMessageSize;
            }

            await call.FlushAsync();
        }
    }
}
