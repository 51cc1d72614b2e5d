using System.Buffers.Binary;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Backend;
using Netcd.Raft;
using Netcd.Server.Peers.Links;
using Netcd.Server.Tests.Peers.Support;
using Netcd.Server.World;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Peers;

public sealed class SnapshotTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("netcd-peers-").FullName;
    private readonly BackendStore _backend;

    public SnapshotTests()
    {
        var world = new RealWorld(new LocalDisk());
        _backend = BackendStore.Open(world, new BackendOptions { Path = Path.Combine(_folder, "db") }, new MetricRegistry(), NullLog.Instance, BackendHooks.Standalone(_ => { }));
    }

    public void Dispose()
    {
        _backend.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_snapshot_arrives_whole_and_is_reported()
    {
        await using PeerNode left = await PeerNode.StartAsync(1);
        await using PeerNode right = await PeerNode.StartAsync(2);
        left.Transport.AddPeer(2, [right.Url]);
        OutgoingSnapshot snapshot = await NewSnapshotAsync(to: 2);
        var expected = new MemoryStream();
        snapshot.Database.WriteTo(expected);

        left.Transport.SendSnapshot(snapshot);
        await Soon.TrueAsync(() => left.Member.HasReport(2, succeeded: true), left.Log.ToString);
        Assert.True(right.Member.Incoming.TryDequeue(out ReceivedSnapshot? received));
        Assert.True(received.IsComplete && received.IsDisposed);
        Assert.Equal(expected.ToArray(), WithoutDigest(received.Database));
        Assert.Equal(RaftCodec.EncodePeerMessage(snapshot.Message), RaftCodec.EncodePeerMessage(received.Message));
        Assert.Empty(left.Member.Unreachable);
        Assert.True(left.Log.Has("sent database snapshot snapshot-index=180 remote-peer-id=2"));
        Assert.True(right.Log.Has("received and saved database snapshot local-member-id=2 remote-snapshot-sender-id=1 incoming-snapshot-index=180"));
    }

    [Fact]
    public async Task A_snapshot_that_cannot_be_sent_is_reported_as_failed()
    {
        await using PeerNode left = await PeerNode.StartAsync(1);
        left.Transport.AddPeer(2, ["http://127.0.0.1:1"]);
        left.Transport.SendSnapshot(await NewSnapshotAsync(to: 2));
        left.Transport.SendSnapshot(await NewSnapshotAsync(to: 3));
        await Soon.TrueAsync(() => left.Member.HasReport(2, succeeded: false) && left.Member.HasReport(3, succeeded: false), left.Log.ToString);
        Assert.Contains(2ul, left.Member.Unreachable);
    }

    [Fact]
    public async Task A_snapshot_that_the_receiver_cannot_keep_is_reported_as_failed()
    {
        await using PeerNode left = await PeerNode.StartAsync(1);
        await using PeerNode right = await PeerNode.StartAsync(2);
        right.Member.SnapshotFailure = new IOException("no space left on device");
        left.Transport.AddPeer(2, [right.Url]);
        left.Transport.SendSnapshot(await NewSnapshotAsync(to: 2));
        await Soon.TrueAsync(() => left.Member.HasReport(2, succeeded: false), left.Log.ToString);
        Assert.True(right.Log.Has("failed to save incoming database snapshot"));
        Assert.True(right.Member.Incoming.TryDequeue(out ReceivedSnapshot? received) && received.IsDisposed);
    }

    [Fact]
    public async Task A_failed_request_does_not_disconnect_a_peer_whose_streams_are_open()
    {
        await using PeerNode left = await PeerNode.StartAsync(1);
        await using PeerNode right = await PeerNode.StartAsync(2);
        await PeerNode.ConnectAsync(left, right);
        await Soon.TrueAsync(() => left.Log.Texts.Count(static line => line.Contains("established TCP")) >= 4);
        right.Member.SnapshotFailure = new IOException("no space left on device");

        left.Transport.SendSnapshot(await NewSnapshotAsync(to: 2));
        await Soon.TrueAsync(() => left.Member.HasReport(2, succeeded: false), left.Log.ToString);

        Assert.NotNull(left.Transport.ActiveSince(2));
    }

    [Fact]
    public async Task An_upload_that_breaks_off_leaves_nothing()
    {
        await using PeerNode node = await PeerNode.StartAsync(1);
        byte[] body = Frame(Snap(from: 2, to: 1), databaseBytes: 1000);
        byte[] request = RawHttp.Request("POST /raft/snapshot", body, ("Content-Length", (body.Length + 100).ToString()));
        await RawHttp.SendAndCutAsync(node.EndPoint, request, () => !node.Member.Incoming.IsEmpty);
        await Soon.TrueAsync(() => node.Log.Has("failed to save incoming database snapshot"), node.Log.ToString);
        Assert.True(node.Member.Incoming.TryDequeue(out ReceivedSnapshot? received));
        Assert.True(received.IsDisposed && !received.IsComplete);
    }

    [Fact]
    public async Task A_large_snapshot_gets_through_connections_that_all_break()
    {
        await using PeerNode left = await PeerNode.StartAsync(1);
        await using PeerNode right = await PeerNode.StartAsync(2);
        using var relay = new BreakingRelay(right.EndPoint, limit: 12 << 20);
        left.Transport.AddPeer(2, [relay.Url]);
        byte[] value = new byte[30 << 20];
        new Random(1).NextBytes(value);
        using (BackendEntry entry = _backend.BeginLocal())
        {
            _backend.Put(BucketId.Meta, "large"u8, value);
            entry.Complete();
        }

        OutgoingSnapshot snapshot = await NewSnapshotAsync(to: 2);
        var expected = new MemoryStream();
        snapshot.Database.WriteTo(expected);
        left.Transport.SendSnapshot(snapshot);
        await Soon.TrueAsync(() => left.Member.HasReport(2, succeeded: true), left.Log.ToString);
        byte[] received = WithoutDigest(Assert.Single(right.Member.Incoming).Database);
        Assert.True(received.AsSpan().SequenceEqual(expected.ToArray()));
        Assert.True(left.Log.Has("resuming database snapshot"));
    }

    [Fact]
    public async Task The_rest_of_an_upload_is_refused_when_its_beginning_is_not_there()
    {
        await using PeerNode node = await PeerNode.StartAsync(1);
        byte[] request = RawHttp.Request("POST /raft/snapshot", Frame(Snap(from: 2, to: 1), 10), (SnapshotUpload.IdHeader, "a"), (SnapshotUpload.OffsetHeader, "5"));
        Assert.Contains("no interrupted upload to resume", await RawHttp.ExchangeAsync(node.EndPoint, request), StringComparison.Ordinal);
        Assert.Empty(node.Member.Incoming);
    }

    [Fact]
    public void A_broken_upload_waits_a_while_for_its_own_next_byte()
    {
        var clock = new ManualTimeProvider();
        var uploads = new ResumableUploads(clock);
        var received = new ReceivedSnapshot(Snap(from: 2, to: 1), null);
        var upload = new SnapshotUpload("a", received) { Length = 5, IsWaiting = true };
        uploads.Replace(upload);
        Assert.Null(uploads.Resume("a", 5));
        uploads.Release(upload);
        Assert.Null(uploads.Resume("a", 4) ?? uploads.Resume("b", 5));
        Assert.Same(upload, uploads.Resume("a", 5));
        clock.Advance(ResumableUploads.Patience);
        uploads.Release(upload);
        Assert.False(received.IsDisposed);
        clock.Advance(ResumableUploads.Patience);
        Assert.True(received.IsDisposed && !uploads.TryFind("a", out _));
    }

    [Fact]
    public async Task Uploads_that_are_no_snapshot_are_refused()
    {
        await using PeerNode node = await PeerNode.StartAsync(1);
        Assert.Contains("failed to decode raft message (EOF)\n", await PostAsync(node, []), StringComparison.Ordinal);
        Assert.Contains("failed to decode raft message (unexpected EOF)\n", await PostAsync(node, [0, 0, 0, 0, 0, 0, 0, 5, 1]), StringComparison.Ordinal);
        Assert.Contains("failed to decode raft message (rafthttp: error limit exceeded)", await PostAsync(node, [0xff, 0, 0, 0, 0, 0, 0, 5, 1]), StringComparison.Ordinal);

        // Without keys of the v2 API no message is that large.
        byte[] large = [0, 0, 0, 0, 0x10, 0, 0, 0, 1];
        Assert.Contains("(unexpected EOF)\n", await PostAsync(node, large), StringComparison.Ordinal);
        node.Member.Versions = new PeerVersions("3.6.14", "3.6.0", "3.6.0");
        Assert.Contains("(rafthttp: error limit exceeded)", await PostAsync(node, large), StringComparison.Ordinal);
        Assert.Contains("wrong raft message type\n", await PostAsync(node, Frame(new Message { Type = MessageType.MsgApp, From = 2, To = 1 }, 0)), StringComparison.Ordinal);
        Assert.Contains("failed to process raft message (cannot process message to mismatch member)\n", await PostAsync(node, Frame(Snap(from: 2, to: 9), 10)), StringComparison.Ordinal);
        Assert.Empty(node.Member.Incoming);
    }

    private static Task<string> PostAsync(PeerNode node, byte[] body) => RawHttp.ExchangeAsync(node.EndPoint, RawHttp.Request("POST /raft/snapshot", body));

    /// <summary>A snapshot for a peer differs from a plain image only by the digest in its two meta pages.</summary>
    private static byte[] WithoutDigest(byte[] image)
    {
        int pageSize = BinaryPrimitives.ReadInt32LittleEndian(image.AsSpan(24));
        foreach (int meta in (int[])[0, pageSize])
        {
            Span<byte> digest = image.AsSpan(meta + 88, 24);
            Assert.True(digest.ContainsAnyExcept((byte)0));
            digest.Clear();
        }

        return image;
    }

    private static byte[] Frame(in Message message, int databaseBytes)
    {
        byte[] head = RaftCodec.EncodePeerMessage(message);
        var frame = new byte[8 + head.Length + databaseBytes];
        BinaryPrimitives.WriteInt64BigEndian(frame, head.Length);
        head.CopyTo(frame, 8);
        return frame;
    }

    private static Message Snap(ulong from, ulong to) => new()
    {
        Type = MessageType.MsgSnap,
        From = from,
        To = to,
        Term = 3,
        Snapshot = new() { Data = "{\"Root\":{}}"u8.ToArray(), Metadata = new() { Index = 180, Term = 3 } },
    };

    private async Task<OutgoingSnapshot> NewSnapshotAsync(ulong to) => new(Snap(from: 1, to), await _backend.OpenImageAsync());
}
