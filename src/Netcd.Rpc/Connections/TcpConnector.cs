using System.Net;
using System.Net.Sockets;

namespace Netcd.Rpc.Connections;

/// <summary>
/// Opens outgoing connections. The addresses of a host name are raced as RFC 8305 describes, because the runtime tries
/// them one after another, and a silent address would use up the whole timeout. Thread-safe.
/// </summary>
internal static class TcpConnector
{
    // The connection attempt delay that the RFC recommends.
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    /// <summary>Connects to an IP address, a host name or a Unix socket.</summary>
    /// <param name="endPoint">The destination.</param>
    /// <param name="configure">Is called for each TCP socket before it connects, unless it is null.</param>
    /// <param name="cancellation">Cancels all attempts.</param>
    /// <exception cref="SocketException">The name is unknown, or every address has failed.</exception>
    /// <exception cref="OperationCanceledException">The attempts were canceled.</exception>
    public static async ValueTask<Socket> ConnectAsync(
        EndPoint endPoint, Action<Socket>? configure, CancellationToken cancellation)
    {
        if (endPoint is not DnsEndPoint name)
        {
            return await AttemptAsync(endPoint, configure, cancellation).ConfigureAwait(false);
        }

        if (IPAddress.TryParse(name.Host, out IPAddress? literal))
        {
            return await AttemptAsync(new IPEndPoint(literal, name.Port), configure, cancellation)
                .ConfigureAwait(false);
        }

        IPAddress[] addresses = await SharedLookups.Addresses.GetAsync(name.Host, cancellation).ConfigureAwait(false);
        IPEndPoint[] targets = [.. Interleave(addresses).Select(address => new IPEndPoint(address, name.Port))];
        return await RaceAsync(targets, configure, cancellation).ConfigureAwait(false);
    }

    /// <summary>Connects for an HTTP client. Assign it to <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    /// <exception cref="SocketException">The name is unknown, or every address has failed.</exception>
    public static async ValueTask<Stream> ConnectHttpAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellation) =>
        new NetworkStream(
            await ConnectAsync(context.DnsEndPoint, null, cancellation).ConfigureAwait(false), ownsSocket: true);

    /// <summary>Alternates between IPv6 and IPv4, and otherwise keeps the order of the resolver.</summary>
    internal static IEnumerable<IPAddress> Interleave(IPAddress[] addresses) => addresses
        .Distinct()
        .GroupBy(static address => address.AddressFamily)
        .SelectMany(static family => family.Select(static (address, rank) => (Address: address, Rank: rank)))
        .OrderBy(static candidate => candidate.Rank)
        .Select(static candidate => candidate.Address);

    /// <summary>
    /// Starts the next attempt when one has failed or has used its head start. The first success wins.
    /// </summary>
    internal static async Task<Socket> RaceAsync(
        IPEndPoint[] targets, Action<Socket>? configure, CancellationToken cancellation)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var attempts = new List<Task<Socket>>();
        SocketException? failure = null;
        try
        {
            for (int next = 0; next < targets.Length || attempts.Count > 0;)
            {
                if (next < targets.Length)
                {
                    attempts.Add(AttemptAsync(targets[next++], configure, race.Token));
                }

                Task[] events =
                    next < targets.Length ? [.. attempts, Task.Delay(HeadStart, race.Token)] : [.. attempts];
                Task first = await Task.WhenAny(events).ConfigureAwait(false);
                cancellation.ThrowIfCancellationRequested();
                try
                {
                    if (first is Task<Socket> attempt && attempts.Remove(attempt))
                    {
                        return await attempt.ConfigureAwait(false);
                    }
                }
                catch (SocketException e)
                {
                    // A refusal says the most, because it proves that the host is reachable and the server is down.
                    failure = failure?.SocketErrorCode == SocketError.ConnectionRefused ? failure : e;
                }
            }
        }
        finally
        {
            await race.CancelAsync().ConfigureAwait(false);
            await CloseAsync(attempts).ConfigureAwait(false);
        }

        throw failure ?? new SocketException((int)SocketError.HostNotFound);
    }

    private static async Task CloseAsync(List<Task<Socket>> losers)
    {
        foreach (Task<Socket> loser in losers)
        {
            await ((Task)loser).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (loser.IsCompletedSuccessfully)
            {
                loser.Result.Dispose();
            }
        }
    }

    private static async Task<Socket> AttemptAsync(
        EndPoint endPoint, Action<Socket>? configure, CancellationToken cancellation)
    {
        bool isTcp = endPoint is IPEndPoint;
        endPoint = DualStack.Unmap(endPoint);
        var socket = new Socket(
            endPoint.AddressFamily, SocketType.Stream, isTcp ? ProtocolType.Tcp : ProtocolType.Unspecified);
        try
        {
            if (isTcp)
            {
                socket.NoDelay = true;
                configure?.Invoke(socket);
            }

            await socket.ConnectAsync(endPoint, cancellation).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
