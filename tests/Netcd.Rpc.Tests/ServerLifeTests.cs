using System.Net;
using System.Net.Sockets;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Http;
using Netcd.Rpc.Server;

namespace Netcd.Rpc.Tests;

/// <summary>Start, stop, limits of connections, reconnecting clients.</summary>
public sealed class ServerLifeTests
{
    private const string Path = "/test.Service/Method";

    [Fact]
    public async Task Stopping_lets_open_calls_end_and_takes_no_new_connections()
    {
        var release = new TaskCompletionSource();
        var started = new TaskCompletionSource();
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, async (call, request) =>
        {
            started.SetResult();
            await release.Task;
            call.Write("done"u8);
        }));
        Task<byte[]> call = server.Channel.UnaryAsync(Path, default).AsTask();
        await Soon.In(started.Task);
        Task stopping = server.Server.StopAsync(Soon.Limit);
        using RpcChannel late = server.NewChannel();
        RpcException e = await Assert.ThrowsAsync<RpcException>(() => Soon.In(late.UnaryAsync(Path, default)));
        Assert.Equal(
            (RpcStatusCode.Unavailable, $"connection error: desc = \"transport: Error while dialing: dial tcp {server.EndPoint}: connect: connection refused\""),
            (e.Code, e.Message));
        Assert.False(stopping.IsCompleted);
        release.SetResult();
        Assert.Equal("done"u8.ToArray(), await Soon.In(call));
        await Soon.In(stopping);
    }

    [Fact]
    public async Task Before_it_opens_pages_are_served_and_calls_wait()
    {
        var table = new RpcServiceTable();
        await using TestServer server = await TestServer.StartAsync(
            new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = table, Plain = new FixedPage() }, new RpcServerOptions { OpensLater = true });
        using Socket client = await server.ConnectAsync();
        await client.SendAsync((byte[])[.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, Http2Frame.Settings, 0, 0, 0, 0, 0]);
        byte[] frame = new byte[9];
        Task<int> hello = client.ReceiveAsync(frame);
        Task<byte[]> call = server.Channel.UnaryAsync(Path, "x"u8.ToArray()).AsTask();

        using var http = new HttpClient();
        foreach (Version version in (Version[])[HttpVersion.Version11, HttpVersion.Version20])
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{server.EndPoint}/") { Version = version, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
            using HttpResponseMessage answer = await Soon.In(http.SendAsync(request));
            Assert.Equal("page", await answer.Content.ReadAsStringAsync());
        }

        // A client of gRPC must not take the connection for usable yet.
        Assert.False(hello.IsCompleted);
        Assert.False(call.IsCompleted);
        table.Unary(Path, Echo);
        server.Server.Open();
        Assert.Equal("x"u8.ToArray(), await Soon.In(call));
        Assert.Equal(9, await Soon.In(hello));
        Assert.Equal(Http2Frame.Settings, frame[3]);
    }

    [Fact]
    public async Task A_stop_before_it_opens_ends_the_calls_that_wait()
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, Echo), new RpcServerOptions { OpensLater = true });
        Task<byte[]> call = server.Channel.UnaryAsync(Path, default).AsTask();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        await connection.SendAsync(RawHttp2Client.Headers(1, RawHttp2Client.Post(Path), endStream: true));

        await Soon.In(server.Server.StopAsync(Soon.Limit));
        Assert.Equal(RpcStatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(call))).Code);
    }

    [Fact]
    public async Task A_bound_address_is_taken_before_anybody_is_served()
    {
        await using TestServer other = await TestServer.StartAsync(t => t.Unary(Path, Echo));
        var options = new RpcServerOptions { Listeners = { new RpcListener(other.EndPoint) { Services = new RpcServiceTable() } } };
        await using var late = new RpcServer(options);
        Assert.Contains("address already in use", Assert.Throws<IOException>(late.Bind).Message);
    }

    [Fact]
    public async Task Stopping_sends_GOAWAY_to_idle_connections()
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, Echo));
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        await connection.CallAsync(Path, RawHttp2Client.Message("x"u8));
        Task stopping = server.Server.StopAsync(Soon.Limit);
        Assert.Equal(Http2Frame.GoAway, (await connection.ReceiveAsync())!.Type);
        await Soon.In(stopping);
    }

    [Fact]
    public async Task Streams_that_do_not_end_are_cut_when_the_time_is_up()
    {
        var outcome = new CountingInterceptor();
        await using TestServer server = await TestServer.StartAsync(
            t => t.BidiStream(Path, async call =>
            {
                await call.WriteAsync("hello"u8);
                await call.ReadAsync();
            }),
            new RpcServerOptions { Interceptors = { outcome } });
        await using RpcClientStream stream = server.Channel.OpenStream(Path);
        await Soon.In(stream.ReadAsync());
        await Soon.In(server.Server.StopAsync(TimeSpan.FromMilliseconds(50)));
        RpcException e = await Assert.ThrowsAsync<RpcException>(() => Soon.In(stream.ReadAsync()));
        Assert.Equal(RpcStatusCode.Unavailable, e.Code);
        await Soon.In(outcome.WaitForAsync(1));
    }

    [Fact]
    public async Task Calls_that_wait_for_ever_end_with_an_error_when_the_time_is_up_and_so_do_requests_that_wait_for_them()
    {
        var waiting = new CountdownEvent(2);
        RpcServiceTable table = new RpcServiceTable().Unary(Path, async (call, request) =>
        {
            waiting.Signal();
            await Task.Delay(Timeout.Infinite, call.Cancellation);
        });
        RpcListener inner = RpcListener.InProcess(table);
        RpcServer? server = null;
        using var channel = new RpcChannel(inner.EndPoint, new RpcChannelOptions { Dial = (_, _) => server!.DialAsync(inner) });
        var options = new RpcServerOptions { ShutdownStatus = new RpcStatus(RpcStatusCode.Unavailable, "goodbye"), Listeners = { inner } };
        var listener = new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = table, Plain = new Asking(channel) };
        options.Listeners.Add(listener);
        server = new RpcServer(options);
        await server.StartAsync();

        using var direct = new RpcChannel(listener.BoundEndPoint!);
        using var http = new HttpClient();
        Task<byte[]> call = direct.UnaryAsync(Path, default).AsTask();
        Task<string> page = http.GetStringAsync($"http://{listener.BoundEndPoint}/");
        await Soon.In(Task.Run(waiting.Wait));
        await Soon.In(server.StopAsync(TimeSpan.FromMilliseconds(50)));

        RpcException e = await Assert.ThrowsAsync<RpcException>(() => Soon.In(call));
        Assert.Equal((RpcStatusCode.Unavailable, "goodbye"), (e.Code, e.Message));
        Assert.Equal("Unavailable goodbye", await Soon.In(page));
    }

    [Fact]
    public async Task Stopping_ends_an_endless_call_as_soon_as_its_connection_has_no_other()
    {
        const string Endless = "/test.Service/Endless";
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var started = new CountdownEvent(3);
        await using TestServer server = await TestServer.StartAsync(
            table => table
                .Unary(Path, async (call, request) =>
                {
                    started.Signal();
                    await release.Task;
                    await Echo(call, request);
                })
                .Unary(Endless, async (call, _) =>
                {
                    started.Signal();
                    await Task.Delay(Timeout.Infinite, call.Cancellation);
                }),
            new RpcServerOptions { IsEndless = static name => name == "Endless" });
        using RpcChannel busy = new(server.EndPoint), idle = new(server.EndPoint);
        Task<byte[]> finite = busy.UnaryAsync(Path, default).AsTask();
        Task<byte[]> beside = busy.UnaryAsync(Endless, default).AsTask();
        Task<byte[]> alone = idle.UnaryAsync(Endless, default).AsTask();
        await Soon.In(Task.Run(started.Wait));

        Task stopped = server.Server.StopAsync(TimeSpan.FromMinutes(3));

        Assert.Equal(RpcStatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(alone))).Code);
        Assert.False(beside.IsCompleted);
        release.SetResult();
        await Soon.In(finite);
        Assert.Equal(RpcStatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(beside))).Code);
        await Soon.In(stopped);
    }

    [Fact]
    public async Task Connection_whose_calls_were_ended_stays_open_briefly_for_its_client()
    {
        var clock = new ManualClock();
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using TestServer server = await TestServer.StartAsync(
            table => table.BidiStream(Path, async call =>
            {
                started.SetResult();
                await Task.Delay(Timeout.Infinite, call.Cancellation);
            }),
            new RpcServerOptions { Clock = clock });
        using RawHttp2Client client = await RawHttp2Client.OpenAsync(server);
        await client.SendAsync(RawHttp2Client.Headers(1, RawHttp2Client.Post(Path)));
        await Soon.In(started.Task);

        server.Server.LimitGrpc(GrpcAccess.None);
        while (await client.ReceiveAsync() is { Type: not Http2Frame.Headers })
        {
        }

        await client.SendAsync(new Http2Frame(Http2Frame.Ping, 0, 0, new byte[8]));
        Assert.True(await client.ReceivePongAsync());
        clock.Advance(TimeSpan.FromSeconds(3));
        Assert.Null(await client.ReceiveAsync());
    }

    [Fact]
    public async Task A_channel_reconnects_to_a_server_that_came_back()
    {
        TestServer first = await TestServer.StartAsync(t => t.Unary(Path, Echo));
        IPEndPoint address = first.EndPoint;
        using var channel = new RpcChannel(address);
        await Soon.In(channel.UnaryAsync(Path, default));
        await first.DisposeAsync();
        Assert.Equal(RpcStatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(channel.UnaryAsync(Path, default)))).Code);
        await using TestServer second = await TestServer.StartAsync(new RpcListener(address) { Services = new RpcServiceTable().Unary(Path, Echo) });
        Assert.Equal("x"u8.ToArray(), await Soon.In(channel.UnaryAsync(Path, "x"u8.ToArray())));
    }

    [Fact]
    public async Task Several_listeners_serve_different_tables()
    {
        var options = new RpcServerOptions
        {
            Listeners = { new RpcListener(new IPEndPoint(IPAddress.IPv6Any, 0)) { Name = "any", Services = Named("/a.B/Any", "any") } },
        };
        await using TestServer server = await TestServer.StartAsync(new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Name = "loopback", Services = Named("/a.B/Loopback", "loopback") }, options);
        int any = ((IPEndPoint)options.Listeners[0].BoundEndPoint!).Port;
        int loopback = ((IPEndPoint)options.Listeners[1].BoundEndPoint!).Port;
        Assert.NotEqual(any, loopback);
        using var toAny = new RpcChannel(new DnsEndPoint("localhost", any));
        using var toLoopback = new RpcChannel(new IPEndPoint(IPAddress.Loopback, loopback));
        Assert.Equal("any"u8.ToArray(), await Soon.In(toAny.UnaryAsync("/a.B/Any", default)));
        Assert.Equal("loopback"u8.ToArray(), await Soon.In(toLoopback.UnaryAsync("/a.B/Loopback", default)));
        Assert.Equal(RpcStatusCode.Unimplemented, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(toAny.UnaryAsync("/a.B/Loopback", default)))).Code);

        static RpcServiceTable Named(string path, string name) => new RpcServiceTable().Unary(path, (call, request) =>
        {
            call.Write(System.Text.Encoding.ASCII.GetBytes(name));
            return default;
        });
    }

    [Fact]
    public async Task An_address_in_use_is_a_clear_error_and_leaves_nothing_open()
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, Echo));
        var options = new RpcServerOptions { Listeners = { new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)), new RpcListener(server.EndPoint) } };
        var second = new RpcServer(options);
        IOException e = await Assert.ThrowsAsync<IOException>(() => second.StartAsync());
        Assert.Equal($"listen {server.EndPoint}: bind: address already in use", e.Message);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await Assert.ThrowsAsync<SocketException>(() => socket.ConnectAsync(options.Listeners[0].BoundEndPoint!));
    }

    [Fact]
    public async Task A_silent_connection_is_closed_after_the_header_timeout()
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, Echo), new RpcServerOptions { HeaderTimeout = TimeSpan.FromMilliseconds(50) });
        using Socket silent = await server.ConnectAsync();
        Assert.Equal(0, await Soon.In(ReceiveAsync(silent)));
        using Socket half = await server.ConnectAsync();
        await half.SendAsync("PR"u8.ToArray());
        Assert.Equal(0, await Soon.In(ReceiveAsync(half)));
    }

    [Fact]
    public async Task Connections_above_the_limit_are_closed()
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, Echo), new RpcServerOptions { MaxConnections = 2 });
        using RawHttp2Client first = await RawHttp2Client.OpenAsync(server);
        await first.CallAsync(Path, RawHttp2Client.Message("x"u8));
        using RawHttp2Client second = await RawHttp2Client.OpenAsync(server);
        await second.CallAsync(Path, RawHttp2Client.Message("x"u8));
        using Socket third = await server.ConnectAsync();
        await third.SendAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());
        Assert.Equal(0, await Soon.In(ReceiveAsync(third)));
    }

    [Fact]
    public async Task A_connection_without_calls_is_kept()
    {
        Assert.True(RpcServer.Finite(Timeout.InfiniteTimeSpan) < TimeSpan.FromDays(10_000));
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, Echo));
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        await connection.CallAsync(Path, RawHttp2Client.Message("x"u8));
        // Kestrel looks at its timeouts once a second.
        Task<Http2Frame?> next = connection.ReceiveAsync();
        Assert.NotSame(next, await Task.WhenAny(next, Task.Delay(2200)));
    }

    [Fact]
    public async Task A_channel_inside_of_the_process_needs_no_socket()
    {
        string? peer = null;
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, (call, request) =>
        {
            peer = call.Peer;
            return Echo(call, request);
        }));
        RpcChannel channel = server.NewChannel(new RpcChannelOptions { Dial = (_, _) => server.Server.DialAsync(server.Listener) });
        byte[] message = new byte[1_000_000];
        Random.Shared.NextBytes(message);
        Assert.Equal(message, await Soon.In(channel.UnaryAsync(Path, message)));
        Assert.Equal("@", peer);
        await Soon.In(server.Server.StopAsync(Soon.Limit));
        Assert.Equal(RpcStatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(channel.UnaryAsync(Path, default)))).Code);
    }

    [Fact]
    public async Task A_server_that_speaks_no_HTTP2_is_unavailable()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var channel = new RpcChannel(listener.LocalEndpoint);
        Task<byte[]> call = channel.UnaryAsync(Path, default).AsTask();
        using (Socket socket = await Soon.In(listener.AcceptSocketAsync()))
        {
            await socket.SendAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray());
        }

        Assert.Equal(RpcStatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(call))).Code);
    }

    /// <summary>A page that makes a call of its own.</summary>
    private sealed class Asking(RpcChannel channel) : IHttpHandler
    {
        public async ValueTask HandleAsync(HttpExchange exchange)
        {
            RpcException e = await Assert.ThrowsAsync<RpcException>(() => channel.UnaryAsync(Path, default).AsTask());
            await exchange.WriteAsync(200, "text/plain", $"{e.Code} {e.Message}");
        }
    }

    private static async Task<int> ReceiveAsync(Socket socket)
    {
        try
        {
            return await socket.ReceiveAsync(new byte[1]);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
        {
            return 0;
        }
    }

    private static ValueTask Echo(RpcCall call, System.Buffers.ReadOnlySequence<byte> request)
    {
        System.Buffers.BuffersExtensions.CopyTo(request, call.BeginMessage((int)request.Length));
        call.EndMessage();
        return default;
    }

    private sealed class FixedPage : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange) => exchange.WriteAsync(200, "text/plain", "page");
    }
}
