using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Netcd.Rpc;
using Netcd.Rpc.Connections;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Proxies.Gateway;

/// <summary>
/// Accepts connections and copies their bytes to and from an endpoint. An endpoint that could not be reached is used
/// only as a last resort until it has been reached again. Start it once, and dispose it once.
/// </summary>
internal sealed class TcpProxy : IAsyncDisposable
{
    private static readonly TimeSpan DialTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan DefaultRetryDelay = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LongestRetryDelay = TimeSpan.FromDays(30);
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly Socket _listener;
    private readonly TcpEndpointSet _endpoints;
    private readonly TimeSpan _retryDelay;
    private readonly TimeProvider _clock;
    private readonly ILog _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<TcpEndpoint, bool> _rechecking = new();

    /// <summary>Binds the listener.</summary>
    /// <param name="address">Where to listen; port 0: the system chooses.</param>
    /// <param name="endpoints">Where to connect to.</param>
    /// <param name="retryDelay">How often endpoints that failed are tried again; 0: every 5 minutes.</param>
    /// <param name="clock">Time of the tries.</param>
    /// <param name="log">Log of endpoints that fail and come back.</param>
    /// <exception cref="SocketException">The address is taken.</exception>
    public TcpProxy(IPEndPoint address, TcpEndpointSet endpoints, TimeSpan retryDelay, TimeProvider clock, ILog log)
    {
        _endpoints = endpoints;
        _retryDelay = retryDelay <= TimeSpan.Zero ? DefaultRetryDelay : retryDelay < LongestRetryDelay ? retryDelay : LongestRetryDelay;
        _clock = clock;
        _log = log;
        _listener = DualStack.CreateListener(address, out IPEndPoint bindTo);
        try
        {
            _listener.Bind(bindTo);
            _listener.Listen();
        }
        catch
        {
            _listener.Dispose();
            throw;
        }
    }

    /// <summary>Serves until it is disposed.</summary>
    public async Task RunAsync()
    {
        _log.Info("ready to proxy client requests", [("endpoints", _endpoints.All.Select(static e => e.ToString()).ToArray())]);
        Task watching = WatchAsync().Observe(_log, "endpoint monitor");
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                Socket client = await PollingThread.LeaveIfReadyAsync(_listener.AcceptAsync(_stop.Token));
                _ = ServeAsync(client).Observe(_log, "connection");
            }
            catch (SocketException e)
            {
                // Out of handles, or the client gave up in the queue: others may follow.
                _log.Warn("failed to accept a connection", [("error", e.Message)]);
                await Task.Delay(AcceptPause, _clock);
            }
            catch (OperationCanceledException)
            {
                break;
            }
        }

        await watching;
    }

    /// <summary>Stops listening and cuts the connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
    }

    private async Task ServeAsync(Socket client)
    {
        using (client)
        {
            using Socket? endpoint = await ConnectAsync();
            if (endpoint is null)
            {
                return;
            }

            client.NoDelay = true;
            client.Blocking = endpoint.Blocking = false;
            TcpKeepAlive.ForClient(client);
            TcpKeepAlive.ForMember(endpoint);
            using CancellationTokenRegistration cut = _stop.Token.Register(() => Cut(client, endpoint));
            await Task.WhenAll(CopyAsync(client, endpoint), CopyAsync(endpoint, client));
        }
    }

    /// <summary>Returns the first connection. An endpoint that drops packets delays the next only briefly.</summary>
    private async Task<Socket?> ConnectAsync()
    {
        using var decided = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var untried = new Queue<TcpEndpoint>(_endpoints.Candidates());
        List<Task<Socket?>> dials = [];
        Socket? winner = null;
        while (winner is null && untried.Count + dials.Count > 0 && !_stop.IsCancellationRequested)
        {
            if (untried.TryDequeue(out TcpEndpoint? next))
            {
                dials.Add(TryConnectAsync(next, decided.Token));
            }

            bool mayAddDial = untried.Count > 0 && !dials.Exists(static dial => dial.IsCompleted);
            Task[] events = mayAddDial ? [.. dials, Task.Delay(HeadStart, _clock, decided.Token)] : [.. dials];
            if (await Task.WhenAny(events) is Task<Socket?> ended)
            {
                dials.Remove(ended);
                winner = await ended;
            }
        }

        await decided.CancelAsync();
        Array.ForEach(await Task.WhenAll(dials), static late => late?.Dispose());

        // The last active endpoint may be frozen, and a client that reconnects must then get another one.
        if (_endpoints.All.Count(static endpoint => endpoint.IsActive) == 1)
        {
            _ = Task.WhenAll(untried.Where(static e => !e.IsActive).Select(RecheckAsync)).Observe(_log, "recheck");
        }

        return winner;
    }

    private async Task RecheckAsync(TcpEndpoint endpoint)
    {
        if (_rechecking.TryAdd(endpoint, true))
        {
            (await TryConnectAsync(endpoint, _stop.Token))?.Dispose();
            _rechecking.TryRemove(endpoint, out _);
        }
    }

    private async Task<Socket?> TryConnectAsync(TcpEndpoint endpoint, CancellationToken cancellation)
    {
        try
        {
            Socket connection = await DialAsync(endpoint, cancellation);
            if (!endpoint.IsActive)
            {
                endpoint.IsActive = true;
                _log.Info("activated", [("address", endpoint.ToString())]);
            }

            return connection;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            if (endpoint.IsActive && !cancellation.IsCancellationRequested)
            {
                endpoint.IsActive = false;
                _log.Warn(
                    "deactivated endpoint",
                    [("address", endpoint.ToString()), ("interval", _retryDelay), ("error", e.Message)]);
            }

            return null;
        }
    }

    private static async Task<Socket> DialAsync(TcpEndpoint endpoint, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(DialTime);
        return await endpoint.ConnectAsync(limit.Token);
    }

    /// <summary>Until <paramref name="from"/> has said everything; the other direction may go on after that. A failure ends both.</summary>
    private static async Task CopyAsync(Socket from, Socket to)
    {
        try
        {
            await SocketRelay.RunAsync(from, to);
            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or SocketException)
        {
            Cut(from, to);
        }
    }

    private static void Cut(Socket one, Socket other)
    {
        one.Dispose();
        other.Dispose();
    }

    private async Task WatchAsync()
    {
        using var timer = new PeriodicTimer(_retryDelay, _clock);
        try
        {
            while (await timer.WaitForNextTickAsync(_stop.Token))
            {
                await Task.WhenAll(_endpoints.All.Where(static e => !e.IsActive).Select(ReactivateAsync));
            }
        }
        catch (OperationCanceledException)
        {
            // The proxy stops.
        }
    }

    private async Task ReactivateAsync(TcpEndpoint endpoint)
    {
        try
        {
            (await DialAsync(endpoint, _stop.Token)).Dispose();
            endpoint.IsActive = true;
            _log.Info("activated", [("address", endpoint.ToString())]);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            _log.Warn("failed to activate endpoint (stay inactive for another interval)", [("address", endpoint.ToString()), ("interval", _retryDelay), ("error", e.Message)]);
        }
    }
}
