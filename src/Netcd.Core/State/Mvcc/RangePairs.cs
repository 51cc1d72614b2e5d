using System.Buffers;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// The revisions that a range request returns, before their pairs are copied. Of a long list that is sent piece by
/// piece, it holds one batch at a time. Pass this struct by reference.
/// </summary>
internal struct RangePairs : IDisposable
{
    private const int RangePairsField = 2;
    private const int MoreField = 3;
    private const int CountField = 4;
    private const int MaxTail = 16;
    private const int MaxGuess = 16 << 20;
    private const int AnnouncedAtOnce = 64;
    private const int PrefetchDistance = 16;
    private const int BatchesPerPiece = 16;

    private RevisionList _revisions;
    private IEnumerator<int>? _arranging;
    private StoredValue[]? _stored;
    private IRevisionSource? _source;
    private int _offset;
    private int _next;
    private int _announced;
    private bool _keysOnly;
    private KeysOnlyReader? _keys;
    private bool _more;
    private long _count;
    private int _field;

    /// <summary>Takes over the previous pairs of a write, which existed at a revision.</summary>
    public RangePairs(int field, RevisionList revisions, long readAt) =>
        (_field, _revisions, ReadAt) = (field, revisions, readAt);

    /// <summary>The newest compaction revision that is certain to keep all of the pairs.</summary>
    public long ReadAt { get; private set; }

    /// <summary>The number of revisions in the list.</summary>
    public readonly int Listed => _revisions.Count;

    /// <summary>Whether the revisions come in batches, so that <see cref="WriteNext"/> cannot write them.</summary>
    public readonly bool IsBatched => _source is not null;

    /// <inheritdoc cref="IRevisionSource.HeldBytes"/>
    public readonly long HeldBytes => _source?.HeldBytes ?? 0;

    /// <summary>The number of keys in the range, if <see cref="TryList"/> counted them all.</summary>
    public readonly long Count => _count;

    /// <summary>Whether the range has keys after those that were written.</summary>
    public readonly bool HasMore => IsCut || _next < _revisions.Count;

    private readonly bool IsCut => _more || _source is { HasMore: true };

    /// <summary>
    /// Finds the keys for a request whose revision has been checked, or takes them from a finished <c>scan</c>. Call
    /// <see cref="Arrange"/> afterward.
    /// </summary>
    /// <returns>
    /// False if a compaction pruned the index in the meantime. The caller must retry with a newer state.
    /// </returns>
    public bool TryList(in ReadState state, in RangeRequestView request, bool countsAll = true, RangeScan? scan = null)
    {
        long revision = request.Revision <= 0 ? state.Revision : request.Revision;
        var range = new KeyRange(request.Key, request.RangeEnd);
        long limit = RangeOrder.KeysToList(request);

        // The rest of a transaction can still replace pairs in the revision that it is writing.
        (_field, ReadAt) = (RangePairsField, state.IsPartial && revision == state.Revision ? revision - 1 : revision);
        (_revisions, _source) = scan?.Take() ?? (new RevisionList(range.IsSingle ? 1 : (int)Math.Min(limit, 64)), null);
        _count = scan?.Count ?? (RangeOrder.ListsLastKeys(request)
            ? state.Index.CollectLast(range, revision, limit, ref _revisions)
            : state.Index.Collect(range, revision, limit, ref _revisions, countsAll));
        if (scan?.IsOvertaken ?? !state.Index.IsReliable(revision))
        {
            return false;
        }

        _keysOnly = request.KeysOnly;
        bool readsIndex = _keysOnly && !request.CountOnly && !range.IsSingle && RangeOrder.IsKeyOrder(request);
        _keys = readsIndex ? new(state.Index, request.Key, revision) : null;
        return true;
    }

    /// <summary>Filters, sorts and limits the list.</summary>
    public void Arrange(in ReadState state, in RangeOrder order)
    {
        while (ContinueArranging(state, order))
        {
        }
    }

    /// <summary>Does one short step of <see cref="Arrange"/>, and returns false once the list is arranged.</summary>
    public bool ContinueArranging(in ReadState state, in RangeOrder order)
    {
        if (IsBatched)
        {
            return false;
        }

        if (order.Rearranges && (_arranging ??= order.Arrange(state, _revisions.Memory).GetEnumerator()).MoveNext())
        {
            _revisions.Truncate(_arranging.Current);
            return true;
        }

        _arranging = null;
        _more |= order.Limit(ref _revisions);
        return false;
    }

    /// <summary>Writes the fields kvs, more and count of <c>RangeResponse</c>.</summary>
    public void WriteTo(in ReadState state, IBufferWriter<byte> output)
    {
        if (!WritePiece(state, output, int.MaxValue))
        {
            throw new InvalidOperationException("a range of more than 2 GiB does not fit in one response");
        }
    }

    /// <summary>Writes the next part of the <c>kvs</c>, <c>more</c> and <c>count</c> fields.</summary>
    /// <param name="state">The state in which the keys were found.</param>
    /// <param name="output">Receives whole fields only.</param>
    /// <param name="limit">The maximum number of bytes to write, unless a single field is larger.</param>
    /// <param name="mayExceed">False to stop before a stored pair that alone is larger than the limit.</param>
    /// <returns>True if the last field was written.</returns>
    public bool WriteNext(in ReadState state, IBufferWriter<byte> output, int limit, bool mayExceed = true)
    {
        int written = WritePairs(state, output, limit, mayExceed);
        if (_next < _revisions.Count || (_count > 0 && written > 0 && written > limit - MaxTail))
        {
            return false;
        }

        WriteTail(output, _more, _count);
        return true;
    }

    /// <summary>
    /// Writes about <paramref name="limit"/> more bytes, and divides a pair that is larger. A piece is empty if the
    /// filters have rejected many keys in a row.
    /// </summary>
    /// <returns>True if the last field was written.</returns>
    public bool WritePiece(in ReadState state, IBufferWriter<byte> output, int limit)
    {
        int room = limit;
        for (int batches = 0; room > 0 && (batches < BatchesPerPiece || limit == int.MaxValue); batches++)
        {
            room -= _offset == 0 ? WritePairs(state, output, room, mayExceed: _keysOnly) : 0;
            if (_next < _revisions.Count)
            {
                if (room == limit)
                {
                    ReadOnlySpan<byte> pair = state.Pair(_revisions.Items[_next]);
                    int size = Math.Min(limit, FieldSize(pair) - _offset);
                    var writer = new PieceWriter(output.GetSpan(size)[..size], _offset);
                    writer.Message(_field, pair);
                    output.Advance(size);
                    _offset = writer.NextOffset;
                    _next += _offset == 0 ? 1 : 0;
                }

                return false;
            }

            if (!TryReadBatch(state))
            {
                WriteTail(output, IsCut, _count);
                return true;
            }

            _ = _keys is null ? Locate(state) : 0;
        }

        return false;
    }

    /// <summary>Writes the first pairs that fit into a limit, without <c>more</c> and <c>count</c>.</summary>
    /// <remarks>A first pair that does not fit is left to <c>large</c>.</remarks>
    /// <returns>The number of pairs, and the key of the last one.</returns>
    public (int Count, byte[] LastKey) WritePart(
        in ReadState state, PooledBuffer output, int limit, ref DeferredPairs large)
    {
        WritePairs(state, output, limit, mayExceed: _keysOnly);
        if (_next == 0 && _revisions.Count > 0)
        {
            var first = new RevisionList(1);
            first.Add(_revisions.Items[_next++]);
            var pair = new RangePairs(_field, first, ReadAt);
            large.Defer(state, ref pair, default, output);
        }

        ReadOnlySpan<byte> lastKey = _next == 0 ? []
            : _keys is null ? state.Decoded(_revisions.Items[_next - 1]).Key
            : _keys.LastKey;
        return (_next, lastKey.ToArray());
    }

    /// <summary>Writes the <c>more</c> and <c>count</c> fields.</summary>
    public static void WriteTail(IBufferWriter<byte> output, bool more, long count)
    {
        var writer = new ProtoWriter(output.GetSpan(MaxTail));
        writer.BoolField(MoreField, more);
        writer.VarintField(CountField, (ulong)count);
        output.Advance(writer.Written);
    }

    /// <returns>The bytes written.</returns>
    private int WritePairs(in ReadState state, IBufferWriter<byte> output, int limit, bool mayExceed = true)
    {
        if (_keys is not null)
        {
            return _keys.Write(state, _revisions.Items, ref _next, output, limit);
        }

        LeafPosition position = default;
        ProtoWriter writer = default;
        int room = 0;
        int written = 0;
        for (int first = _next; _next < _revisions.Count; _next++)
        {
            Announce(state, _next, ref position);
            ReadOnlySpan<byte> pair = NextPair(state, ref position);
            int size = FieldSize(pair);
            if ((written > 0 || !mayExceed) && size > limit - written)
            {
                break;
            }

            if (_next == first && first + 1 < _revisions.Count)
            {
                // Pairs often have similar sizes, so reserving room for all of them avoids copying as the output grows.
                output.GetSpan((int)Math.Min((long)size * (_revisions.Count - first), Math.Min(limit, MaxGuess)));
            }

            if (size > room - writer.Written)
            {
                output.Advance(writer.Written);
                Span<byte> span = output.GetSpan(size);
                writer = new ProtoWriter(span);
                room = span.Length;
            }

            WriteField(pair, ref writer);
            written += size;
        }

        if (written > 0)
        {
            output.Advance(writer.Written);
        }

        return written;
    }

    private readonly ReadOnlySpan<byte> NextPair(in ReadState state, scoped ref LeafPosition position)
    {
        if (_stored is null || _stored[_next].Offset == 0)
        {
            return state.Pair(_revisions.Items[_next], ref position);
        }

        ReadBucket keys = state.Snapshot.Pages.Keys;
        keys.Prefetch(_stored[Math.Min(_next + PrefetchDistance, _revisions.Count - 1)]);
        return keys.Value(_stored[_next]);
    }

    /// <summary>
    /// Measures one batch of the arranged pairs that are not written yet. A short list keeps its locations, so that
    /// its pairs are looked up only once.
    /// </summary>
    /// <param name="state">The state in which the keys were found.</param>
    /// <param name="size">Grows by the exact size of the remaining output, over all calls.</param>
    /// <returns>False once all are measured. It must not be called again.</returns>
    public bool ContinueMeasuring(in ReadState state, ref long size)
    {
        if (!IsBatched && _revisions.Capacity > RequestCost.MaxLightKeys)
        {
            // The copy leaves out the spare room of the list, and the keys beyond the limit.
            _source = new HeldRevisions(_revisions.Items[_next..]);
            _revisions.Dispose();
            _revisions = new RevisionList(RangeOrder.StepKeys);
        }

        bool hasBatch = TryReadBatch(state);
        size += _keys?.MeasureNext(state, _revisions.Items[_next..]) ?? Locate(state);
        if (!hasBatch)
        {
            size += (IsCut ? 2 : 0) + ProtoSize.VarintField(CountField, (ulong)_count);
            _source?.Rewind();
        }

        return hasBatch;
    }

    private bool TryReadBatch(in ReadState state)
    {
        if (_source is null)
        {
            return false;
        }

        (_next, _announced) = (0, 0);
        _revisions.Truncate(0);
        ForgetLocations();
        return _source.TryRead(state, ref _revisions);
    }

    /// <returns>The size of the unwritten pairs of the list.</returns>
    private long Locate(in ReadState state)
    {
        LeafPosition position = default;
        long size = 0;
        for (int i = _next; i < _revisions.Count; i++)
        {
            _stored ??= ArrayPool<StoredValue>.Shared.Rent(_revisions.Count);
            Announce(state, i, ref position);
            bool found = state.Snapshot.TryLocate(_revisions.Items[i], ref position, out _stored[i], out var pair);
            Invariant.That(found, "a revision in the key index is missing from the backend");
            bool isBuffered = _stored[i].Offset == 0;
            size += !_keysOnly && !isBuffered
                ? ProtoSize.Message(_field, _stored[i].Length)
                : FieldSize(isBuffered ? pair : state.Snapshot.ValueAt(_stored[i]));
        }

        return size;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _arranging = null;
        _source?.Dispose();
        _revisions.Dispose();
        ForgetLocations();
    }

    /// <summary>Drops the locations of the pairs, which are valid in one state only.</summary>
    public void ForgetLocations()
    {
        if (_stored is not null)
        {
            ArrayPool<StoredValue>.Shared.Return(_stored);
            _stored = null;
        }
    }

    private void Announce(in ReadState state, int next, scoped ref LeafPosition position)
    {
        if (next >= _announced && next + 1 < _revisions.Count)
        {
            _announced = Math.Min(next + AnnouncedAtOnce, _revisions.Count);
            state.Snapshot.Pages.Announce(_revisions.Items[next.._announced], ref position);
        }
    }

    private readonly int FieldSize(ReadOnlySpan<byte> pair) => ProtoSize.Message(_field, _keysOnly ? WithoutValue(pair).EncodedSize : pair.Length);

    private readonly void WriteField(scoped ReadOnlySpan<byte> pair, ref ProtoWriter writer)
    {
        if (_keysOnly)
        {
            KeyValueView key = WithoutValue(pair);
            key.WriteTo(writer.Reserve(_field, key.EncodedSize));
        }
        else
        {
            pair.CopyTo(writer.Reserve(_field, pair.Length));
        }
    }

    private static KeyValueView WithoutValue(ReadOnlySpan<byte> pair)
    {
        bool valid = KeyValueView.TryParse(pair, out var view);
        Invariant.That(valid, "a stored key-value pair is malformed");
        view.Value = default;
        return view;
    }
}
