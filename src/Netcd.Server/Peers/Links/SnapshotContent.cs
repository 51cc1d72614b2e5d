using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using Netcd.Core.Replication.Peers;
using Netcd.Server.Peers.Streams;

namespace Netcd.Server.Peers.Links;

/// <summary>Body of POST /raft/snapshot: the message behind its length, then the database from an offset on, read as it is sent.</summary>
internal sealed class SnapshotContent : HttpContent
{
    private const int PartSize = 256 << 10;

    private readonly OutgoingSnapshot _snapshot;
    private readonly long _offset;

    public SnapshotContent(OutgoingSnapshot snapshot, long offset)
    {
        _offset = offset;
        _snapshot = snapshot;
        Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
    }

    /// <summary>Whether a connection has taken any of it.</summary>
    public bool HasBegun { get; private set; }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        HasBegun = true;
        var head = new ArrayBufferWriter<byte>();
        MessageFrame.Write(_snapshot.Message, head);
        await stream.WriteAsync(head.WrittenMemory, cancellationToken);
        byte[] part = new byte[PartSize];
        for (long sent = _offset; sent < _snapshot.Size;)
        {
            // A write that had to wait ends on a thread that serves many sockets, which must not wait for the disk.
            await Task.Yield();
            int length = _snapshot.ReadAt(sent, part);
            if (length == 0)
            {
                throw new IOException("the database image is shorter than its declared size");
            }

            await stream.WriteAsync(part.AsMemory(0, length), cancellationToken);
            await _snapshot.Database.Transfer.AdvanceAsync(length, cancellationToken);
            sent += length;
        }
    }

    // Chunked, as etcd sends it.
    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }
}
