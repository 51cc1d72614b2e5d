using System.Net;
using System.Threading.Channels;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;

namespace Netcd.Rpc.Tests;

public sealed class UploadAdmissionTests : IServerResources
{
    private const string Unary = "/test.Service/Size";
    private const string Streaming = "/test.Service/Sizes";

    private static readonly byte[] Large = new byte[1_500_000];

    private readonly Channel<(RpcCall Call, TaskCompletionSource<IDisposable> Grant)> _waiting =
        Channel.CreateUnbounded<(RpcCall, TaskCompletionSource<IDisposable>)>();

    long IServerResources.MaxOutputBytes => long.MaxValue;

    [Fact]
    public async Task Held_uploads_block_neither_small_calls_nor_streams_on_their_connection()
    {
        await using TestServer server = await StartAsync();
        await using RpcClientStream older = server.Channel.OpenStream(Streaming);
        await EchoAsync(older);
        var held = new List<(Task<byte[]> Response, RpcCall Call, TaskCompletionSource<IDisposable> Grant)>();

        // Together they send more than the connection's window.
        for (int i = 0; i < 80; i++)
        {
            Task<byte[]> response = server.Channel.UnaryAsync(Unary, Large).AsTask();
            var (call, grant) = await Soon.In(_waiting.Reader.ReadAsync());
            held.Add((response, call, grant));
            byte[] small = await Soon.In(server.Channel.UnaryAsync(Unary, new byte[65_000]));
            Assert.Equal(65_000, BitConverter.ToInt32(small));
        }

        await using RpcClientStream newer = server.Channel.OpenStream(Streaming);
        await EchoAsync(older);
        await EchoAsync(newer);
        Assert.All(held, static upload => Assert.InRange(upload.Call.BufferedRequestBytes, 1, 65_535));
        foreach (var (response, _, grant) in held)
        {
            grant.SetResult(Stream.Null);
            Assert.Equal(Large.Length, BitConverter.ToInt32(await Soon.In(response)));
        }
    }

    [Fact]
    public async Task Refused_upload_fails_with_its_status()
    {
        await using TestServer server = await StartAsync();
        Task<byte[]> response = server.Channel.UnaryAsync(Unary, Large).AsTask();

        (await Soon.In(_waiting.Reader.ReadAsync())).Grant.SetException(new RpcException(RpcStatusCode.Unknown, "no"));

        Assert.Equal("no", (await Assert.ThrowsAsync<RpcException>(() => Soon.In(response))).Message);
    }

    ValueTask<IDisposable> IServerResources.ReserveUploadAsync(RpcCall call, int bytes)
    {
        var grant = new TaskCompletionSource<IDisposable>(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting.Writer.TryWrite((call, grant));
        return new(grant.Task);
    }

    Task IServerResources.ScheduleHandshakeAsync(IPAddress? client, bool isFirstStep) => Task.CompletedTask;

    private static async Task EchoAsync(RpcClientStream stream)
    {
        await stream.WriteAsync(Large);
        Assert.Equal(Large.Length, (await Soon.In(stream.ReadAsync())).Payload.Length);
    }

    private Task<TestServer> StartAsync() => TestServer.StartAsync(
        table =>
        {
            table.Unary(Unary, (call, request) => call.WriteAsync(BitConverter.GetBytes((int)request.Length)));
            table.BidiStream(Streaming, async call =>
            {
                while (await call.ReadAsync() is { IsEnd: false } message)
                {
                    await call.WriteAsync(message.Payload.FirstSpan);
                }
            });
        },
        new RpcServerOptions { Resources = this });
}
