using System.Net;
using System.Net.Sockets;
using Netcd.Client;

namespace Netcd.Extensions.Tests.Support;

/// <summary>The connections of a client to the member, which can be cut.</summary>
internal sealed class Wire(string url)
{
    private readonly List<Socket> _open = [];
    private bool _isCut;

    /// <summary>Options of a client that uses it.</summary>
    public EtcdClientOptions Options => new() { Endpoints = [url], Dial = DialAsync };

    /// <summary>Closes what is open and refuses what is new.</summary>
    public void Cut()
    {
        lock (_open)
        {
            _isCut = true;
            _open.ForEach(static socket => socket.Dispose());
            _open.Clear();
        }
    }

    /// <summary>Lets connections through again.</summary>
    public void Mend()
    {
        lock (_open)
        {
            _isCut = false;
        }
    }

    private async ValueTask<Stream> DialAsync(EndPoint target, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(target, cancellation);
        lock (_open)
        {
            if (!_isCut)
            {
                _open.Add(socket);
                return new NetworkStream(socket, ownsSocket: true);
            }
        }

        socket.Dispose();
        throw new SocketException((int)SocketError.ConnectionRefused);
    }
}
