using Netcd.Rpc.Client;
using Netcd.Rpc.Connections;

namespace Netcd.Rpc.Server;

/// <summary>
/// Calls the methods of a listener from inside the process, without a connection. The calls pass the same interceptors
/// and limits as any others. The server stops the channel like one of its in-process connections. Thread-safe.
/// </summary>
internal sealed class LocalChannel(StreamDispatcher dispatcher, ConnectionManager manager, TimeProvider clock)
    : IHttpConnection
{
    private static readonly RpcStatus Stopped = new(RpcStatusCode.Unavailable, "the server is stopping");

    private readonly Lock _lock = new();
    private readonly HashSet<LocalStream> _open = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task? _serving;
    private bool _isDraining;

    public StreamDispatcher Dispatcher => dispatcher;

    public TimeProvider Clock => clock;

    /// <summary>Prepares a call. Its handler starts at the first write or read. The caller must dispose it.</summary>
    public LocalCall Open(string path, RpcCallOptions options = default) => new(new LocalStream(this), path, options);

    /// <summary>Counts a stream until <see cref="Remove"/>.</summary>
    /// <returns>Null, or the error if the channel takes no more calls.</returns>
    public RpcStatus? Add(LocalStream stream)
    {
        lock (_lock)
        {
            // The manager keeps a timer running for its connections, so an unused channel stays out of it.
            _serving ??= manager.RunAsync(this);
            return !_isDraining && _open.Add(stream) ? null : Stopped;
        }
    }

    /// <summary>Forgets a stream whose handler has ended.</summary>
    public void Remove(LocalStream stream)
    {
        lock (_lock)
        {
            _open.Remove(stream);
            EndIfDrained();
        }
    }

    Task IHttpConnection.RunAsync() => _ended.Task;

    void IHttpConnection.Drain()
    {
        lock (_lock)
        {
            _isDraining = true;
            EndIfDrained();
        }
    }

    void IHttpConnection.EndCalls(RpcStatus status, Func<string, bool>? ifAll)
    {
        LocalStream[] streams = Snapshot();
        if (ifAll is null || streams.All(stream => stream.IsCallOf(ifAll)))
        {
            Array.ForEach(streams, stream => stream.EndCall(status));
        }
    }

    void IHttpConnection.Abort() => Array.ForEach(Snapshot(), static stream => stream.Leave(new RpcException(Stopped)));

    void IHttpConnection.CheckTime(long now)
    {
        // A caller in this process cannot fall silent, so there is no time limit to enforce.
    }

    private void EndIfDrained()
    {
        if (_isDraining && _open.Count == 0)
        {
            _ended.TrySetResult();
        }
    }

    private LocalStream[] Snapshot()
    {
        lock (_lock)
        {
            return [.. _open];
        }
    }
}
