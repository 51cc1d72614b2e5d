using System.Net;
using System.Net.Sockets;

namespace Netcd.Interop.Tests.Clients;

/// <summary>Forwards connections to a server, and pauses once in the middle of a large response.</summary>
internal sealed class PausingRelay : IDisposable
{
    private const int BytesBeforePause = 20_000;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _paused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IPEndPoint _server;

    public PausingRelay(string server)
    {
        _server = IPEndPoint.Parse(server);
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Endpoint => _listener.LocalEndpoint.ToString()!;

    /// <summary>Completes when a client has received the start of a large response.</summary>
    public Task Paused => _paused.Task;

    public void Resume() => _resumed.TrySetResult();

    public void Dispose()
    {
        Resume();
        _listener.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptSocketAsync());
        }
    }

    private async Task ForwardAsync(Socket client)
    {
        using var near = new NetworkStream(client, ownsSocket: true);
        using var server = new TcpClient();
        await server.ConnectAsync(_server);
        NetworkStream far = server.GetStream();
        _ = near.CopyToAsync(far);
        byte[] buffer = new byte[4096];
        for (int total = 0; await far.ReadAsync(buffer) is > 0 and int count; total += count)
        {
            if (total > BytesBeforePause)
            {
                _paused.TrySetResult();
                await _resumed.Task;
            }

            await near.WriteAsync(buffer.AsMemory(0, count));
        }
    }
}
