using System.Buffers;
using Netcd.Rpc.Client;

namespace Netcd.Rpc.Tests;

/// <summary>The client reads messages above 64 KiB past its pipe.</summary>
public sealed class LargeMessageTests
{
    private const string Path = "/test.Service/Method";

    [Fact]
    public async Task Large_and_small_messages_of_a_stream_keep_their_boundaries()
    {
        byte[][] messages = [.. TestPieces.Random(new Random(1), 40, 200_000), [], [1], new byte[65_537], [2]];
        await using TestServer server = await TestServer.StartAsync(t => t.BidiStream(Path, async call =>
        {
            foreach (byte[] message in messages)
            {
                await call.WriteAsync(message);
            }
        }));
        await using RpcClientStream stream = server.Channel.OpenStream(Path);

        foreach (byte[] message in messages)
        {
            Assert.Equal(message, (await Soon.In(stream.ReadAsync())).Payload.ToArray());
        }

        Assert.True((await Soon.In(stream.ReadAsync())).IsEnd);
    }

    [Fact]
    public async Task A_large_response_is_not_overwritten_by_the_next_one()
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(Path, (call, request) =>
        {
            call.BeginMessage(300_000).Fill(request.FirstSpan[0]);
            call.EndMessage();
            return default;
        }));

        byte[] first = await Soon.In(server.Channel.UnaryAsync(Path, new byte[] { 1 }));
        await Soon.In(server.Channel.UnaryAsync(Path, new byte[] { 2 }));

        Assert.Equal(Enumerable.Repeat((byte)1, 300_000), first);
    }

    [Fact]
    public async Task A_large_response_that_ends_early_fails_the_call()
    {
        await using TestServer server = await TestServer.StartAsync(t => t.Unary(
            Path, (call, _) => call.WriteInPiecesAsync(400_000, new TestPieces(new byte[150_000], new byte[150_000], []))));

        await Assert.ThrowsAsync<RpcException>(() => Soon.In(server.Channel.UnaryAsync(Path, default)));
    }
}
