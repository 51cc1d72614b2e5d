using System.Net.Sockets;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Connections;

/// <summary>Limits the connections of all ports of a server. Thread-safe.</summary>
/// <remarks>
/// A server that refused every connection at its limit would fail its liveness probe, and could not report why. It
/// therefore admits a few visitors beyond the limit. A new one replaces the oldest, so a leak cannot keep their places.
/// </remarks>
/// <param name="max">The maximum number of connections, or null for no limit.</param>
/// <param name="maxVisitors">The number of connections beyond that.</param>
/// <param name="clock">Measures a visitor's stay.</param>
/// <param name="log">Receives a warning when the limit is reached.</param>
internal sealed class ConnectionLimiter(long? max, int maxVisitors, TimeProvider clock, ILog log)
{
    private static readonly TimeSpan ShortestStay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly List<(Socket Socket, long Since)> _visitors = [];
    private long _count;
    private long _refused;
    private long? _warned;

    /// <summary>The number of open connections.</summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>The number of connections that were refused or replaced.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>Counts a new connection, or returns false if it must be closed.</summary>
    public bool TryEnter(Socket socket)
    {
        if (Interlocked.Increment(ref _count) <= max.GetValueOrDefault(long.MaxValue) || TryVisit(socket))
        {
            return true;
        }

        Leave();
        return false;
    }

    /// <summary>Removes a closed connection from the count.</summary>
    public void Leave() => Interlocked.Decrement(ref _count);

    private static void End(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has just ended by itself.
        }
    }

    private bool TryVisit(Socket socket)
    {
        Socket? replaced = null;
        lock (_gate)
        {
            _visitors.RemoveAll(static visitor => visitor.Socket.SafeHandle.IsClosed);
            if (_visitors.Count == maxVisitors)
            {
                CountRefusal();

                // A replaced connection keeps its descriptor until its handler has noticed.
                if (Count > max + (2 * maxVisitors) || _visitors is not [var oldest, ..]
                    || clock.GetElapsedTime(oldest.Since) < ShortestStay)
                {
                    return false;
                }

                replaced = oldest.Socket;
                _visitors.RemoveAt(0);
            }

            _visitors.Add((socket, clock.GetTimestamp()));
        }

        if (replaced is not null)
        {
            End(replaced);
        }

        return true;
    }

    private void CountRefusal()
    {
        _refused++;
        if (_warned is not { } last || clock.GetElapsedTime(last) >= WarningInterval)
        {
            _warned = clock.GetTimestamp();
            log.Warn(
                "refusing connections to keep file descriptors in reserve; find the client that leaks connections, or "
                + "raise the limit of open files (LimitNOFILE, ulimit -n)",
                [("connection-limit", max), ("refused", _refused)]);
        }
    }
}
