using System.Buffers.Binary;
using Netcd.Rpc.Client;

namespace Netcd.Rpc.Tests;

/// <summary>etcd's Go client repeats every call that ends as "canceled", including writes.</summary>
public sealed class ResetCodeTests
{
    private const string Path = "/test.Service/Method";
    private const int InternalError = 2;
    private const int Cancel = 8;

    [Theory]
    [InlineData(RpcStatusCode.Unavailable, InternalError)]
    [InlineData(RpcStatusCode.Internal, InternalError)]
    [InlineData(RpcStatusCode.Unknown, InternalError)]
    [InlineData(RpcStatusCode.Canceled, Cancel)]
    [InlineData(RpcStatusCode.DeadlineExceeded, Cancel)]
    public async Task Unfinished_response_is_reset_with_cancel_only_if_the_status_says_so(RpcStatusCode code, int reset)
    {
        await using TestServer server = await TestServer.StartAsync(t => t.BidiStream(Path, async call =>
        {
            ValueTask blocked = call.WriteAsync(new byte[1 << 20]);
            call.Abort(code, "ended");
            await blocked;
        }));
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);

        await connection.SendAsync(RawHttp2Client.Headers(1, RawHttp2Client.Post(Path)));

        Http2Frame frame;
        while ((frame = (await connection.ReceiveAsync())!).Type != Http2Frame.ResetStream)
        {
            Assert.False(frame.Ends);
        }

        Assert.Equal(reset, BinaryPrimitives.ReadInt32BigEndian(frame.Payload));
    }

    [Fact]
    public async Task Handler_that_the_server_cancels_reports_unavailable()
    {
        await using TestServer server =
            await TestServer.StartAsync(t => t.BidiStream(Path, static _ => throw new OperationCanceledException()));
        await using RpcClientStream stream = server.Channel.OpenStream(Path);

        RpcException e = await Assert.ThrowsAsync<RpcException>(() => Soon.In(stream.ReadAsync()));

        Assert.Equal(RpcStatusCode.Unavailable, e.Code);
    }
}
