using System.Net;
using System.Net.Sockets;
using Netcd.Rpc.Connections;
using Netcd.TestSupport;

namespace Netcd.Rpc.Tests;

public sealed class TcpConnectorTests : IDisposable
{
    private readonly List<Socket> _sockets = [];

    [LinuxFact]
    public async Task Silent_address_does_not_block_the_next_one()
    {
        IPEndPoint working = Listening();

        using Socket socket = await Soon.In(TcpConnector.RaceAsync([Silent(), Silent(), working], null, default));

        Assert.Equal(working, socket.RemoteEndPoint);
    }

    [Fact]
    public async Task Refusal_is_reported_although_a_later_address_fails_differently()
    {
        int attempts = 0;
        void FailSecond(Socket socket) =>
            _ = ++attempts == 2 ? throw new SocketException((int)SocketError.NetworkUnreachable) : 0;

        SocketException failure = await Assert.ThrowsAsync<SocketException>(
            () => Soon.In(TcpConnector.RaceAsync([Refusing(), Listening()], FailSecond, default)));

        Assert.Equal((2, SocketError.ConnectionRefused), (attempts, failure.SocketErrorCode));
    }

    [LinuxFact]
    public async Task Cancellation_closes_every_attempt()
    {
        using var cancellation = new CancellationTokenSource();
        var attempts = new List<Socket>();
        void CancelAtSecond(Socket socket)
        {
            attempts.Add(socket);
            if (attempts.Count == 2)
            {
                cancellation.Cancel();
            }
        }

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Soon.In(TcpConnector.RaceAsync([Silent(), Silent()], CancelAtSecond, cancellation.Token)));

        Assert.Equal([true, true], attempts.Select(static socket => socket.SafeHandle.IsClosed));
    }

    [Fact]
    public void Address_families_alternate_and_the_preferred_one_comes_first()
    {
        IPAddress[] resolved = [.. "::1 ::2 ::3 127.0.0.1 127.0.0.2 ::1".Split(' ').Select(IPAddress.Parse)];

        Assert.Equal("::1 127.0.0.1 ::2 127.0.0.2 ::3", string.Join(' ', TcpConnector.Interleave(resolved)));
    }

    public void Dispose() => _sockets.ForEach(static socket => socket.Dispose());

    private IPEndPoint Refusing()
    {
        NewSocket().Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return (IPEndPoint)_sockets[^1].LocalEndPoint!;
    }

    private IPEndPoint Listening(int backlog = 8)
    {
        IPEndPoint endPoint = Refusing();
        _sockets[^1].Listen(backlog);
        return endPoint;
    }

    // Linux does not complete a connection while the listener's backlog is full.
    private IPEndPoint Silent()
    {
        IPEndPoint endPoint = Listening(backlog: 0);
        NewSocket().Connect(endPoint);
        return endPoint;
    }

    private Socket NewSocket()
    {
        _sockets.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        return _sockets[^1];
    }
}
