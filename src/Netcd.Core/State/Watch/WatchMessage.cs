using System.Buffers;
using System.Text;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Watch;

/// <summary>
/// One etcdserverpb.WatchResponse, or a group of responses on one stream that differ only in the watch ID. It holds its
/// own header fields and refers to events that all streams share. It is immutable and may be written more than once.
/// </summary>
internal readonly struct WatchMessage
{
    private readonly WatchMessageKind _kind;
    private readonly WatchHeaderIds _ids;
    private readonly long _compactRevision;
    private readonly string? _cancelReason;
    private readonly SharedEvent[]? _events;
    private readonly int _first;
    private readonly long[]? _watchIds;
    private readonly int _firstId;

    internal WatchMessage(WatchMessageKind kind, long watchId, long revision, long compactRevision = 0, string? cancelReason = null)
    {
        _kind = kind;
        WatchId = watchId;
        Revision = revision;
        Responses = 1;
        _compactRevision = compactRevision;
        _cancelReason = cancelReason;
    }

    /// <summary>Creates the responses for several watchers that all receive the whole batch.</summary>
    internal WatchMessage(WatchMessageKind kind, long[] watchIds, long revision, SharedEvent[] events, int eventBytes)
    {
        _kind = kind;
        _watchIds = watchIds;
        WatchId = watchIds[0];
        Responses = watchIds.Length;
        Revision = revision;
        _events = events;
        EventCount = events.Length;
        EventBytes = eventBytes;
    }

    internal WatchMessage(Watcher watcher, long revision, SharedEvent[] events, int first, int eventBytes)
    {
        _kind = watcher.Kind;
        WatchId = watcher.Id;
        Responses = 1;
        Revision = revision;
        _events = events;
        _first = first;
        EventCount = events.Length - first;
        EventBytes = eventBytes;
    }

    private WatchMessage(in WatchMessage whole, WatchMessageKind kind, WatchHeaderIds ids, int first, int count)
    {
        this = whole;
        _kind = kind;
        _ids = ids;
        _first = first;
        EventCount = count;
    }

    private WatchMessage(in WatchMessage whole, int firstId, int responses)
    {
        this = whole;
        _firstId = firstId;
        Responses = responses;
        WatchId = whole._watchIds is { } ids && responses > 0 ? ids[firstId] : whole.WatchId;
    }

    /// <summary>The number of responses in this message, which may be 0.</summary>
    public int Responses { get; }

    /// <summary>
    /// The watch ID of the first response. It is -1 for a response about the whole stream or a rejected creation.
    /// </summary>
    public long WatchId { get; }

    /// <summary>The revision in the response header.</summary>
    public long Revision { get; }

    /// <summary>The number of events in each response.</summary>
    public int EventCount { get; }

    /// <summary>The exact encoded size of the first response.</summary>
    public int ByteCount => checked((int)Size);

    /// <summary>The history that the events were copied for, or null if they come from the apply loop.</summary>
    internal HistorySlice? Slice { get; init; }

    /// <summary>Holds the previous pairs that were not copied, until the stream's next response is read.</summary>
    internal HistoryPin? Pin { get; init; }

    /// <summary>The bytes that count against the limit of its stream's queue.</summary>
    internal int Weight { get; init; }

    /// <summary>The same as <see cref="ByteCount"/>, also beyond the largest message that can be sent.</summary>
    internal long Size
    {
        get
        {
            long bytes = HeadBytes();
            foreach (SharedEvent e in Events)
            {
                bytes += e.EncodedBytes(WithPrevious, Pin);
            }

            return bytes;
        }
    }

    /// <summary>
    /// The size that counts against the queue limit. Neither the number of responses nor splitting changes it.
    /// </summary>
    internal int EventBytes { get; }

    /// <summary>
    /// Whether this is the response to a client request, as opposed to events or a periodic progress notification.
    /// </summary>
    public bool IsAnswer => (_kind & WatchMessageKind.Answer) != 0;

    internal bool MaySplit => (_kind & WatchMessageKind.MaySplit) != 0;

    internal bool WithPrevious => (_kind & WatchMessageKind.WithPrevious) != 0;

    internal ReadOnlySpan<SharedEvent> Events => _events.AsSpan(_first, EventCount);

    /// <summary>
    /// Returns how many leading responses have the same encoded size. Sizes differ because larger IDs take more bytes.
    /// </summary>
    /// <param name="limit">The maximum number of responses to count.</param>
    public int CountOfSameSize(int limit)
    {
        int size = FieldBytes((ulong)WatchId);
        int count = 1;
        while (count < Math.Min(Responses, limit) && FieldBytes((ulong)_watchIds![_firstId + count]) == size)
        {
            count++;
        }

        return count;
    }

    /// <summary>Returns a message with the first <paramref name="count"/> responses.</summary>
    public WatchMessage Take(int count) => new(this, _firstId, count);

    /// <summary>Returns a message without the first <paramref name="count"/> responses.</summary>
    public WatchMessage Skip(int count) => new(this, _firstId + count, Responses - count);

    /// <summary>Writes all responses in sequence. They must have the same size.</summary>
    /// <param name="target">A buffer with room for all responses and gaps.</param>
    /// <param name="gap">The number of bytes to leave unwritten before each response.</param>
    public void WriteAlike(Span<byte> target, int gap)
    {
        int size = ByteCount;
        Span<byte> first = target.Slice(gap, size);
        WriteTo(first);
        int idAt = 2 + HeaderBytes;
        for (int i = 1; i < Responses; i++)
        {
            // Copying the previous response instead would stall the processor until its ID has reached the cache.
            Span<byte> next = target.Slice(((size + gap) * i) + gap, size);
            first.CopyTo(next);
            var id = new ProtoWriter(next[idAt..]);
            id.VarintField(2, (ulong)_watchIds![_firstId + i]);
        }
    }

    /// <summary>Writes the first response, exactly <see cref="ByteCount"/> bytes.</summary>
    public void WriteTo(IBufferWriter<byte> output)
    {
        int size = ByteCount;
        WriteTo(output.GetSpan(size));
        output.Advance(size);
    }

    /// <summary>Writes the first response to the start of a span that has room for it.</summary>
    public void WriteTo(Span<byte> target)
    {
        var writer = new ProtoWriter(target);
        WriteHead(ref writer);
        foreach (SharedEvent e in Events)
        {
            e.WriteTo(ref writer, WithPrevious, Pin);
        }
    }

    /// <summary>Writes about <paramref name="limit"/> more bytes of the first response.</summary>
    /// <param name="output">The destination.</param>
    /// <param name="at">The event and the byte within it at which to continue. It starts at the default value.</param>
    /// <param name="limit">The number of bytes after the fields that precede the events.</param>
    internal void WritePiece(IBufferWriter<byte> output, ref (int Event, int Offset) at, int limit)
    {
        int head = at == default ? HeadBytes() : 0;
        Span<byte> room = output.GetSpan(head + limit)[..(head + limit)];
        if (head > 0)
        {
            var writer = new ProtoWriter(room);
            WriteHead(ref writer);
        }

        for (room = room[head..]; at.Event < EventCount && !room.IsEmpty; at.Event += at.Offset == 0 ? 1 : 0)
        {
            var writer = new PieceWriter(room, at.Offset);
            Events[at.Event].WriteTo(ref writer, WithPrevious, Pin);
            at.Offset = writer.NextOffset;
            room = room[writer.Written..];
        }

        output.Advance(head + limit - room.Length);
    }

    internal WatchMessage WithIds(WatchHeaderIds ids) => new(this, _kind, ids, _first, EventCount);

    /// <summary>
    /// Splits off as many events as fit in <paramref name="limit"/> bytes, but at least one. Every part except the last
    /// is marked as a fragment.
    /// </summary>
    /// <returns>True if events remain.</returns>
    internal bool TrySplit(int limit, out WatchMessage part, out WatchMessage rest)
    {
        part = this;
        rest = default;
        if (EventCount < 2 || Size < limit)
        {
            return false;
        }

        var open = new WatchMessage(this, _kind | WatchMessageKind.Fragment, _ids, _first, EventCount);
        int bytes = open.HeadBytes() + Events[0].EncodedBytes(WithPrevious, Pin);
        int count = 1;
        while (count < EventCount)
        {
            bytes += Events[count].EncodedBytes(WithPrevious, Pin);
            if (bytes >= limit)
            {
                break;
            }

            count++;
        }

        if (count == EventCount)
        {
            return false;
        }

        part = new WatchMessage(this, _kind | WatchMessageKind.Fragment, _ids, _first, count);
        rest = new WatchMessage(this, _kind, _ids, _first + count, EventCount - count);
        return true;
    }

    // The header is at most 44 bytes, so its length prefix always takes one byte.
    private int HeaderBytes => FieldBytes(_ids.ClusterId) + FieldBytes(_ids.MemberId) + FieldBytes((ulong)Revision) + FieldBytes(_ids.RaftTerm);

    private int HeadBytes()
    {
        int bytes = 2 + HeaderBytes + FieldBytes((ulong)WatchId) + FieldBytes((ulong)_compactRevision);
        bytes += (_kind & WatchMessageKind.Created) != 0 ? 2 : 0;
        bytes += (_kind & WatchMessageKind.Canceled) != 0 ? 2 : 0;
        bytes += (_kind & WatchMessageKind.Fragment) != 0 ? 2 : 0;
        if (!string.IsNullOrEmpty(_cancelReason))
        {
            int text = Encoding.UTF8.GetByteCount(_cancelReason);
            bytes += ProtoSize.Message(6, text);
        }

        return bytes;
    }

    private static int FieldBytes(ulong value) => ProtoSize.VarintField(1, value);

    private void WriteHead(ref ProtoWriter writer)
    {
        writer.MessageStart(1, HeaderBytes);
        writer.VarintField(1, _ids.ClusterId);
        writer.VarintField(2, _ids.MemberId);
        writer.VarintField(3, (ulong)Revision);
        writer.VarintField(4, _ids.RaftTerm);
        writer.VarintField(2, (ulong)WatchId);
        writer.VarintField(3, (_kind & WatchMessageKind.Created) != 0 ? 1u : 0);
        writer.VarintField(4, (_kind & WatchMessageKind.Canceled) != 0 ? 1u : 0);
        writer.VarintField(5, (ulong)_compactRevision);
        if (!string.IsNullOrEmpty(_cancelReason))
        {
            writer.Message(6, Encoding.UTF8.GetBytes(_cancelReason));
        }

        writer.VarintField(7, (_kind & WatchMessageKind.Fragment) != 0 ? 1u : 0);
    }
}
