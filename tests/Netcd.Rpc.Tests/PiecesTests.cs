using System.Buffers;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Tests;

/// <summary>Messages that are made while they are sent.</summary>
public sealed class PiecesTests
{
    private const string Path = "/test.Service/Pieces";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Pieces_of_any_size_arrive_as_one_message_between_other_calls(int seed)
    {
        byte[][][] messages = [.. Enumerable.Range(0, 20).Select(i => TestPieces.Random(new Random((seed * 100) + i), 1 + (i * 2), i % 2 == 0 ? 100_000 : 2_000))];
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, (call, request) =>
        {
            var pieces = new TestPieces(messages[request.FirstSpan[0]]);
            return call.WriteInPiecesAsync(pieces.Size, pieces);
        }));
        byte[][] answers = await Soon.In(Task.WhenAll(Enumerable.Range(0, messages.Length).Select(i => server.Channel.UnaryAsync(Path, new[] { (byte)i }).AsTask())));
        Assert.All(messages, (message, i) => Assert.True(answers[i].AsSpan().SequenceEqual(TestPieces.Join(message))));
    }

    [Fact]
    public async Task A_client_that_does_not_read_holds_the_pieces_up_and_its_windows_are_kept_to_the_byte()
    {
        byte[][] content = TestPieces.Random(new Random(5), 100, 50_000);
        var pieces = new TestPieces(content);
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, (call, _) => call.WriteInPiecesAsync(pieces.Size, pieces)));
        const int window = 10_000;
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server, window);
        await connection.SendAsync(RawHttp2Client.Headers(1, RawHttp2Client.Post(Path)), RawHttp2Client.Data(1, RawHttp2Client.Message("x"u8)));
        var received = new List<byte>();
        int open = window;
        var random = new Random(6);
        while (true)
        {
            Http2Frame frame = await connection.ReceiveAsync() ?? throw new EndOfStreamException();
            if (frame.Type == Http2Frame.Data)
            {
                received.AddRange(frame.Payload);
                open -= frame.Payload.Length;
                Assert.True(open >= 0, "more than the window allows");
                Assert.True(content.Take(pieces.Made).Sum(static piece => piece.Length) - received.Count < 200_000, "made long before it can be sent");
                if (open == 0)
                {
                    open = random.Next(1, 100_000);
                    await connection.SendAsync(RawHttp2Client.Window(0, window + open), RawHttp2Client.Window(1, open));
                }
            }

            if (frame.Ends)
            {
                break;
            }
        }

        Assert.True(received.ToArray().AsSpan().SequenceEqual(RawHttp2Client.Message(TestPieces.Join(content))));
    }

    [Fact]
    public async Task Stream_whose_window_is_full_holds_one_small_piece()
    {
        const int size = 300_000, window = 20_000;
        Zeros? zeros = null;
        await using TestServer server =
            await TestServer.StartAsync(t => t.Unary(Path, (c, _) => c.WriteInPiecesAsync(size, zeros = new(c, size))));
        using RawHttp2Client client = await RawHttp2Client.OpenAsync(server, window);
        await client.SendAsync(
            RawHttp2Client.Window(0, size),
            RawHttp2Client.Headers(1, RawHttp2Client.Post(Path)),
            RawHttp2Client.Data(1, RawHttp2Client.Message("x"u8)));

        for (int received = 0, granted = window; received < size;)
        {
            Http2Frame frame = (await client.ReceiveAsync())!;
            received += frame.Type == Http2Frame.Data ? frame.Payload.Length : 0;
            Assert.InRange(zeros!.Made, 0, granted + (8 << 10));
            if (received == granted)
            {
                granted += window;
                await client.SendAsync(RawHttp2Client.Window(1, window));
            }
        }
    }

    [Theory]
    [InlineData(30_000, false)]
    [InlineData(100_000, true)]
    public async Task Compressor_is_charged_only_for_a_message_that_needs_several_steps(int size, bool expected)
    {
        Func<bool> isCharged = null!;
        bool wasCharged = false;
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, (call, _) =>
            call.WriteInPiecesAsync(size, new TestPieces(new byte[size]) { Making = _ => wasCharged = isCharged() })));
        isCharged = () =>
        {
            server.Server.Calls.Output.Limit = static () => 256 << 10;
            return server.Server.Calls.Output.IsExceeded;
        };
        using RawHttp2Client client = await RawHttp2Client.OpenAsync(server);

        await client.CallAsync(RawHttp2Client.Post(Path, ("grpc-encoding", "gzip")), RawHttp2Client.Message("x"u8));

        Assert.Equal((expected, false), (wasCharged, isCharged()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Message_is_compressed_beside_a_slow_client_only_if_memory_is_spare(bool isSpare)
    {
        var pieces = TestPieces.Random(new Random(1), 100, 6_000);
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, (call, _) =>
        {
            var message = new TestPieces(pieces);
            return call.WriteInPiecesAsync(message.Size, message);
        }));
        server.Server.Calls.Output.Limit = () => (3 * new TestPieces(pieces).Size) + (2 * GzipWriter.StateBytes);
        if (isSpare)
        {
            // Other responses fill the ordinary half of the budget.
            server.Server.Calls.Output.Limit = () => 16 << 20;
            server.Server.Calls.Output.Add(8 << 20);
        }

        using RawHttp2Client first = await RawHttp2Client.OpenAsync(server);
        using RawHttp2Client second = await RawHttp2Client.OpenAsync(server);

        Assert.True(await IsCompressedAsync(first));
        Assert.Equal(isSpare, await IsCompressedAsync(second));

        static async Task<bool> IsCompressedAsync(RawHttp2Client client)
        {
            await client.SendAsync(
                RawHttp2Client.Headers(1, RawHttp2Client.Post(Path, ("grpc-encoding", "gzip"))),
                RawHttp2Client.Data(1, RawHttp2Client.Message("x"u8)));
            Assert.NotEqual(Http2Frame.Data, (await client.ReceiveAsync())!.Type);
            return (await client.ReceiveAsync())!.Payload[0] == 1;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task When_the_client_leaves_in_the_middle_no_more_is_made_and_the_handler_ends(bool byReset)
    {
        var pieces = new TestPieces(TestPieces.Random(new Random(7), 1_000, 50_000));
        var ended = new TaskCompletionSource();
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, async (call, _) =>
        {
            await call.WriteInPiecesAsync(pieces.Size, pieces);
            ended.SetResult();
        }));
        using (RawHttp2Client connection = await RawHttp2Client.OpenAsync(server))
        {
            await connection.SendAsync(RawHttp2Client.Headers(1, RawHttp2Client.Post(Path)), RawHttp2Client.Data(1, RawHttp2Client.Message("x"u8)));
            while ((await connection.ReceiveAsync())!.Type != Http2Frame.Data)
            {
            }

            if (byReset)
            {
                await connection.SendAsync(RawHttp2Client.Reset(1));
                await Soon.In(ended.Task);
            }
        }

        await Soon.In(ended.Task);
        Assert.InRange(pieces.Made, 1, 100);
    }

    [Theory]
    [InlineData(true, 8)]
    [InlineData(false, 2)]
    public async Task A_call_that_ends_in_the_middle_is_reset_and_never_makes_a_broken_message(bool byDeadline, int code)
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, (call, _) =>
        {
            var pieces = new TestPieces("first"u8.ToArray(), "second"u8.ToArray(), "third"u8.ToArray())
            {
                Making = number =>
                {
                    if (number == 1 && byDeadline)
                    {
                        call.Abort(RpcStatusCode.DeadlineExceeded, "context deadline exceeded");
                    }
                    else if (number == 1)
                    {
                        throw new InvalidOperationException("a piece cannot be made");
                    }
                },
            };
            return call.WriteInPiecesAsync(pieces.Size, pieces);
        }));
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);

        Http2Response response = await connection.CallAsync(Path, RawHttp2Client.Message("x"u8));

        Assert.Equal((code, (string?)null), (response.ResetCode, response["grpc-status"]));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public async Task A_message_of_another_size_than_announced_fails_the_call_alone(int difference)
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, (call, request) =>
        {
            var pieces = new TestPieces("first"u8.ToArray(), "second"u8.ToArray(), []);
            return call.WriteInPiecesAsync(pieces.Size + (request.IsEmpty ? 0 : difference), pieces);
        }));
        RpcException failed = await Assert.ThrowsAsync<RpcException>(() => Soon.In(server.Channel.UnaryAsync(Path, new byte[1])));
        Assert.Equal(RpcStatusCode.Internal, failed.Status.Code);
        Assert.Equal("firstsecond"u8.ToArray(), await Soon.In(server.Channel.UnaryAsync(Path, default)));
    }

    private sealed class Zeros(RpcCall call, int size) : IMessagePieces
    {
        private int _made;

        public int Made => Volatile.Read(ref _made);

        public void WriteNext(IBufferWriter<byte> output)
        {
            int count = Math.Min(call.SendRoom, size - _made);
            output.Write(new byte[count]);
            Interlocked.Add(ref _made, count);
        }
    }
}
