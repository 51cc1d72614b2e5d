using System.Net;
using System.Security.Cryptography;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;
using Netcd.Server.Grpc;
using Netcd.Server.Tests.Support;
using Netcd.Server.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tests.Grpc;

/// <summary>The messages of <c>Maintenance/Snapshot</c>, which must be divided as etcd's are.</summary>
public sealed class SnapshotStreamTests
{
    private const string SnapshotPath = "/etcdserverpb.Maintenance/Snapshot";
    private const int ChunkBytes = 32 << 10;

    [Theory]
    [InlineData(0)]
    [InlineData(110_000)]
    [InlineData(1_000_000)]
    public async Task The_database_arrives_in_chunks_of_32_KiB_followed_by_its_hash(int valueBytes)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse("3.6")!);
        byte[] value = new byte[valueBytes];
        new Random(valueBytes).NextBytes(value);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("key"), Value = ByteString.CopyFrom(value) };
        await server.Channel.UnaryAsync("/etcdserverpb.KV/Put", put, PutResponse.Parser);

        List<SnapshotResponse> messages = await ReadSnapshotAsync(server.Channel);

        byte[] database = [.. messages[..^1].SelectMany(static message => message.Blob)];
        Assert.Equal(SHA256.HashData(database), messages[^1].Blob.ToByteArray());
        Assert.True(database.AsSpan().IndexOf(value) >= 0);
        int remaining = database.Length;
        foreach (SnapshotResponse message in messages[..^1])
        {
            Assert.Equal(Math.Min(ChunkBytes, remaining), message.Blob.Length);
            remaining -= message.Blob.Length;
            Assert.Equal((ulong)remaining, message.RemainingBytes);
        }
    }

    // If the image is read on the socket thread, the check of disk waits ends the test process.
    [Fact]
    public async Task A_handler_that_is_still_on_a_socket_thread_leaves_it_to_read_the_image()
    {
        await using RunningServer member = await RunningServer.StartAsync(EtcdRelease.Parse("3.6")!);
        using BackendImage image = await member.Member.Backend.OpenImageAsync();
        RpcServiceTable services = new RpcServiceTable().ServerStream(
            SnapshotPath,
            (call, _) => StartOnSocketThread(() => SnapshotStream.WriteAsync(call, image, "", NullLog.Instance)));
        var listener = new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = services };
        await using var server = new RpcServer(new RpcServerOptions { Listeners = { listener } });
        await server.StartAsync();
        using var channel = new RpcChannel(listener.BoundEndPoint!);

        List<SnapshotResponse> messages = await ReadSnapshotAsync(channel);

        Assert.Equal(image.Size, messages[..^1].Sum(static message => message.Blob.Length));
    }

    private static async ValueTask StartOnSocketThread(Func<ValueTask> handler)
    {
        var started = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() => started.SetResult(handler().AsTask())) { Name = ServingThreads.SocketThreadName }.Start();
        await await started.Task;
    }

    private static async Task<List<SnapshotResponse>> ReadSnapshotAsync(RpcChannel channel)
    {
        await using RpcClientStream stream = channel.OpenStream(SnapshotPath);
        await stream.WriteAsync(new SnapshotRequest());
        stream.CompleteWrites();
        List<SnapshotResponse> messages = [];
        while (await stream.ReadAsync() is { IsEnd: false } message)
        {
            messages.Add(SnapshotResponse.Parser.ParseFrom(message.Payload));
        }

        return messages;
    }
}
