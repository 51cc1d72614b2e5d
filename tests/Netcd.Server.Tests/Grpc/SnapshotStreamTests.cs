using System.Security.Cryptography;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;

namespace Netcd.Server.Tests.Grpc;

/// <summary>The messages of <c>Maintenance/Snapshot</c>, which must be divided as etcd's are.</summary>
public sealed class SnapshotStreamTests
{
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

        List<SnapshotResponse> messages = await ReadSnapshotAsync(server);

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

    private static async Task<List<SnapshotResponse>> ReadSnapshotAsync(RunningServer server)
    {
        await using RpcClientStream stream = server.Channel.OpenStream("/etcdserverpb.Maintenance/Snapshot");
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
