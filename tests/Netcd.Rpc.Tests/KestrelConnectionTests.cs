using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Server;

namespace Netcd.Rpc.Tests;

public sealed class KestrelConnectionTests : IDisposable
{
    private readonly Socket _client = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _server;

    public KestrelConnectionTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _client.Connect(listener.LocalEndpoint);
        _server = listener.AcceptSocket();
    }

    [Fact]
    public async Task Unread_input_stays_in_the_socket_and_the_reads_grow_with_the_reader()
    {
        SendAndAwaitArrival(28 << 10);
        await using KestrelConnection connection = Open();
        Assert.Equal(24 << 10, _server.Available);

        foreach (int kiB in new[] { 4, 8, 16 })
        {
            ReadResult read = await Soon.In(connection.Unread.ReadAsync());
            Assert.Equal(kiB << 10, read.Buffer.Length);
            connection.Unread.AdvanceTo(read.Buffer.End);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData(60_000)]
    public async Task Input_arrives_complete_behind_the_bytes_that_were_already_received(int received)
    {
        var random = new Random(received);
        byte[] sent = new byte[3 << 20];
        random.NextBytes(sent);
        await using KestrelConnection connection = Open(sent[..received]);
        using var arrived = new MemoryStream();
        Task reading = connection.Transport.Input.CopyToAsync(arrived);

        for (int at = received; at < sent.Length;)
        {
            int size = Math.Min(sent.Length - at, 1 + random.Next(1 << random.Next(20)));
            at += await Soon.In(_client.SendAsync(sent.AsMemory(at, size)));
        }

        _client.Shutdown(SocketShutdown.Send);
        await Soon.In(reading);
        Assert.True(sent.AsSpan().SequenceEqual(arrived.ToArray()));
    }

    [Fact]
    public async Task Half_closed_client_is_noticed_without_a_reader_and_still_gets_its_response()
    {
        KestrelConnection connection = Open();
        using var response = new StreamReader(new NetworkStream(_client));
        _client.Send("request"u8);
        _client.Shutdown(SocketShutdown.Send);
        await Assert.ThrowsAsync<TaskCanceledException>(() => Task.Delay(Soon.Limit, connection.InputEnded));

        connection.Transport.Output.Write("response"u8);
        await connection.Transport.Output.FlushAsync();
        await Soon.In(connection.DisposeAsync());

        Assert.Equal("response", await Soon.In(response.ReadToEndAsync()));
    }

    [Fact]
    public async Task Reset_by_the_client_is_signaled_before_the_reader_fails()
    {
        await using KestrelConnection connection = Open();

        _client.Close(timeout: 0);

        await Assert.ThrowsAsync<ConnectionResetException>(() => Soon.In(connection.Transport.Input.ReadAsync()));
        Assert.True(connection.InputEnded.IsCancellationRequested);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(28 << 10)]
    public async Task Abort_resets_the_connection_whether_or_not_input_is_waiting(int unread)
    {
        SendAndAwaitArrival(unread);
        KestrelConnection connection = Open();

        connection.Abort();

        Assert.True(connection.InputEnded.IsCancellationRequested);
        await Assert.ThrowsAsync<SocketException>(() => Soon.In(_client.ReceiveAsync(new byte[1])));
        await Soon.In(connection.DisposeAsync());
    }

    [Fact]
    public async Task Disposal_during_a_read_closes_the_connection_in_order()
    {
        KestrelConnection connection = Open();

        await Soon.In(connection.DisposeAsync());

        Assert.True(connection.InputEnded.IsCancellationRequested);
        Assert.Equal(0, await Soon.In(_client.ReceiveAsync(new byte[1])));
    }

    public void Dispose()
    {
        _client.Dispose();
        _server.Dispose();
    }

    private KestrelConnection Open(byte[]? received = null) =>
        new(_server, received, isTls: false, new RpcServerOptions().Log);

    private void SendAndAwaitArrival(int bytes)
    {
        _client.Send(new byte[bytes]);
        Assert.True(SpinWait.SpinUntil(() => _server.Available == bytes, Soon.Limit));
    }
}
