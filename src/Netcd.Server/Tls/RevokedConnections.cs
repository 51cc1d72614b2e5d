using System.Net.Security;
using System.Net.Sockets;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tls;

/// <summary>Closes open connections whose certificate has been revoked since their handshake. Thread-safe.</summary>
/// <remarks>The list is read only while there are connections, so nothing needs to stop this.</remarks>
internal sealed class RevokedConnections(RevocationList list, ILog log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private List<Connection>? _added;

    /// <summary>Watches a connection that was accepted.</summary>
    public void Add(Socket socket, string[] serials) =>
        Add(new Connection(serials, () => !socket.SafeHandle.IsClosed, () => socket.Shutdown(SocketShutdown.Both)));

    /// <summary>Watches a connection that this server has opened.</summary>
    public void Add(SslStream stream, string[] serials) => Add(new(serials, () => stream.CanRead, stream.Dispose));

    private void Add(Connection connection)
    {
        lock (_gate)
        {
            if (_added is null)
            {
                _added = [];
                _ = Task.Run(CheckAsync).Observe(log, "certificate revocation check");
            }

            _added.Add(connection);
        }
    }

    private async Task CheckAsync()
    {
        // A stream looks closed until its handshake ends, so a connection is first examined one interval after it
        // was taken.
        List<Connection> open = [];
        while (TakeAdded(open))
        {
            await Task.Delay(Interval);
            IReadOnlySet<string> revoked = list.Serials;
            open.RemoveAll(connection => !connection.IsOpen() || CloseIfRevoked(connection, revoked));
        }
    }

    private bool TakeAdded(List<Connection> open)
    {
        lock (_gate)
        {
            open.AddRange(_added!);
            _added = open.Count > 0 ? [] : null;
            return open.Count > 0;
        }
    }

    private bool CloseIfRevoked(Connection connection, IReadOnlySet<string> revoked)
    {
        if (connection.Serials.FirstOrDefault(revoked.Contains) is not { } serial)
        {
            return false;
        }

        try
        {
            connection.Close();
            log.Warn("closed a connection whose certificate was revoked", [("serial", serial.ToLowerInvariant())]);
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException)
        {
            // It has just ended by itself.
        }

        return true;
    }

    private sealed record Connection(string[] Serials, Func<bool> IsOpen, Action Close);
}
