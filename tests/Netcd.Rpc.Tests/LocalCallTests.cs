using System.Buffers;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Server;

namespace Netcd.Rpc.Tests;

public sealed class LocalCallTests
{
    private const string Method = "/test.Local/Call";

    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(0)]
    [InlineData(65_530)]
    [InlineData(65_531)]
    [InlineData(1_500_000)]
    public async Task Unary_call_returns_its_response(int size)
    {
        await using TestServer server = await TestServer.StartAsync(table => table.Unary(Method, EchoAsync));
        byte[] request = RandomBytes(new Random(size), size);
        using LocalCall call = Channel(server).Open(Method);

        Assert.True(await call.WriteAsync(request, isLast: true));

        Assert.Equal(request, await ReadAsync(call, new Random(size)));
        Assert.Null(await call.BeginMessageAsync());
    }

    [Fact]
    public async Task Streams_keep_their_messages_whole_and_in_order()
    {
        await using TestServer server = await TestServer.StartAsync(table => table.BidiStream(Method, EchoAllAsync));
        LocalChannel channel = Channel(server);

        await Task.WhenAll(Enumerable.Range(0, 20).Select(seed => Task.Run(async () =>
        {
            var random = new Random(seed);
            byte[][] messages =
                [.. Enumerable.Range(0, 30).Select(_ => RandomBytes(random, random.Next(1 << random.Next(19))))];
            using LocalCall call = channel.Open(Method);
            Task sending = Task.Run(async () =>
            {
                foreach (byte[] message in messages)
                {
                    Assert.True(await call.WriteAsync(message));
                }

                call.CompleteWrites();
            });

            foreach (byte[] message in messages)
            {
                Assert.Equal(message, await ReadAsync(call, random));
            }

            Assert.Null(await call.BeginMessageAsync());
            await sending;
        })));
    }

    [Fact]
    public async Task Handler_that_does_not_read_holds_the_caller_back_until_the_call_ends()
    {
        await using TestServer server = await TestServer.StartAsync(
            table => table.BidiStream(Method, _ => new ValueTask(_ended.Task)));
        using LocalCall call = Channel(server).Open(Method);

        ValueTask<bool> writing = call.WriteAsync(new byte[100_000]);

        Assert.False(writing.IsCompleted);
        _ended.SetResult();
        Assert.False(await writing);
    }

    [Fact]
    public async Task Caller_that_does_not_read_holds_the_handler_back_until_it_leaves()
    {
        int written = 0;
        await using TestServer server = await TestServer.StartAsync(table => table.BidiStream(Method, async call =>
        {
            try
            {
                for (; written < 1000; written++)
                {
                    await call.WriteAsync(new byte[10_000]);
                }
            }
            finally
            {
                _ended.SetResult();
            }
        }));

        using (LocalCall call = Channel(server).Open(Method))
        {
            Assert.Equal(10_000, await call.BeginMessageAsync());
        }

        await _ended.Task;
        Assert.InRange(written, 1, 10);
    }

    [Fact]
    public async Task Error_follows_the_earlier_messages_and_has_its_trailers()
    {
        await using TestServer server = await TestServer.StartAsync(table => table.BidiStream(Method, async call =>
        {
            await call.WriteAsync([7]);
            call.AddTrailer("retry", "5");
            call.Fail(RpcStatusCode.NotFound, "gone");
        }));
        using LocalCall call = Channel(server).Open(Method);

        Assert.Equal([7], await ReadAsync(call, new Random(1)));
        RpcException error = await Assert.ThrowsAsync<RpcException>(async () => await call.BeginMessageAsync());

        Assert.Equal(new RpcStatus(RpcStatusCode.NotFound, "gone"), error.Status);
        Assert.Equal([new("retry", "5")], error.Trailers);
    }

    [Fact]
    public async Task Cancellation_reaches_the_handler()
    {
        await using TestServer server = await TestServer.StartAsync(table => table.Unary(Method, WaitAsync));
        using var cancellation = new CancellationTokenSource();
        using LocalCall call = Channel(server).Open(Method, new() { Cancellation = cancellation.Token });
        await call.WriteAsync(default, isLast: true);
        await _started.Task;

        await cancellation.CancelAsync();

        await Assert.ThrowsAsync<OperationCanceledException>(async () => await call.BeginMessageAsync());
        await _ended.Task;
    }

    [Fact]
    public async Task Call_that_is_canceled_before_its_request_never_runs()
    {
        await using TestServer server = await TestServer.StartAsync(table => table.Unary(Method, WaitAsync));
        using LocalCall call = Channel(server).Open(Method, new() { Cancellation = new(canceled: true) });

        Assert.False(await call.WriteAsync(default, isLast: true));

        await Assert.ThrowsAsync<OperationCanceledException>(async () => await call.BeginMessageAsync());
        Assert.False(_started.Task.IsCompleted);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(20)]
    public async Task Call_ends_at_its_deadline(int milliseconds)
    {
        await using TestServer server = await TestServer.StartAsync(table => table.Unary(Method, WaitAsync));
        var timeout = TimeSpan.FromMilliseconds(milliseconds);
        using LocalCall call = Channel(server).Open(Method, new() { Timeout = timeout });
        await call.WriteAsync(default, isLast: true);

        RpcException error = await Assert.ThrowsAsync<RpcException>(async () => await call.BeginMessageAsync());

        Assert.Equal(RpcStatusCode.DeadlineExceeded, error.Code);
    }

    [Fact]
    public async Task Metadata_cannot_set_the_headers_of_the_protocol()
    {
        await using TestServer server = await TestServer.StartAsync(table => table.Unary(Method, (call, _) =>
        {
            string seen = $"{call.Path} {call.Credentials} {call.GetMetadata("a")} {call.HasDeadline}";
            call.Fail(RpcStatusCode.Aborted, seen);
            return default;
        }));
        KeyValuePair<string, string>[] metadata =
        [
            new("a", "first"), new("a", "second"), new("token", "t"), new(":path", "/other"),
            new("grpc-encoding", "zip"), new("grpc-timeout", "1H"),
        ];
        using LocalCall call = Channel(server).Open(Method, new() { Metadata = metadata });
        await call.WriteAsync(default, isLast: true);

        RpcException error = await Assert.ThrowsAsync<RpcException>(async () => await call.BeginMessageAsync());

        Assert.Equal($"{Method} t first False", error.Message);
    }

    [Fact]
    public async Task Stopped_server_ends_open_calls_and_refuses_new_ones()
    {
        await using TestServer server = await TestServer.StartAsync(table => table.Unary(Method, WaitAsync));
        LocalChannel channel = Channel(server);
        using LocalCall open = channel.Open(Method), late = channel.Open(Method);
        await open.WriteAsync(default, isLast: true);
        await _started.Task;

        await server.Server.StopAsync(TimeSpan.Zero);

        await _ended.Task;
        await late.WriteAsync(default, isLast: true);
        foreach (LocalCall call in (LocalCall[])[open, late])
        {
            RpcException error = await Assert.ThrowsAsync<RpcException>(async () => await call.BeginMessageAsync());
            Assert.Equal(RpcStatusCode.Unavailable, error.Code);
        }
    }

    private static LocalChannel Channel(TestServer server) => server.Server.NewLocalChannel(server.Listener);

    private static byte[] RandomBytes(Random random, int size)
    {
        byte[] bytes = new byte[size];
        random.NextBytes(bytes);
        return bytes;
    }

    private static ValueTask EchoAsync(RpcCall call, ReadOnlySequence<byte> request)
    {
        call.Write(request.ToArray());
        return default;
    }

    private static async ValueTask EchoAllAsync(RpcCall call)
    {
        while (await call.ReadAsync() is { IsEnd: false } message)
        {
            await call.WriteAsync(message.Payload.ToArray());
        }
    }

    /// <summary>Reads one message in parts of random sizes.</summary>
    private static async Task<byte[]> ReadAsync(LocalCall call, Random random)
    {
        byte[] message = new byte[Assert.NotNull(await call.BeginMessageAsync())];
        for (int read = 0, count; read < message.Length; read += count)
        {
            count = Math.Min(message.Length - read, random.Next(1, 40_000));
            (await call.PeekAsync(count)).CopyTo(message.AsMemory(read));
            call.Skip(count);
        }

        return message;
    }

    private async ValueTask WaitAsync(RpcCall call, ReadOnlySequence<byte> request)
    {
        _started.SetResult();
        await Task.Delay(Timeout.Infinite, call.Cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.SetResult();
    }
}
