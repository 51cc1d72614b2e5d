using System.Buffers;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Writes the pairs of a keys-only range from the key index, so that the values are not read from the disk. It walks
/// the index beside the revisions that the range has found, which must be in key order. Not thread-safe.
/// <para>
/// The index describes only the newest change of each key, and it keeps changing. An entry is therefore used only if it
/// has exactly the wanted revision. Otherwise the stored record is read.
/// </para>
/// </summary>
internal sealed class KeysOnlyReader
{
    private const int PairsField = 2;

    private readonly KeyIndex _index;
    private readonly long _revision;
    private readonly IndexLeaf _leaf = new();
    private readonly KeyList _keys = new();
    private readonly byte[] _start;
    private KeysOnlyReader? _ahead;
    private byte[]? _nextLeaf;
    private int _position;
    private byte[] _lastKey;
    private int _lastKeyLength;

    /// <param name="index">The index in which the keys were found.</param>
    /// <param name="start">The start of the range.</param>
    /// <param name="revision">The revision at which the range is read.</param>
    public KeysOnlyReader(KeyIndex index, ReadOnlySpan<byte> start, long revision)
    {
        (_index, _revision, _lastKey) = (index, revision, []);
        _nextLeaf = _start = start.ToArray();
    }

    /// <summary>The key of the last pair that was written.</summary>
    public ReadOnlySpan<byte> LastKey => _lastKey.AsSpan(0, _lastKeyLength);

    /// <summary>Writes the next pairs that fit into a limit, but at least one.</summary>
    /// <returns>The number of bytes written.</returns>
    public int Write(
        in ReadState state, ReadOnlySpan<Revision> revisions, ref int next, IBufferWriter<byte> output, int limit)
    {
        int written = 0;
        for (; next < revisions.Length; next++)
        {
            KeyValueView pair = Peek(state, revisions[next], out bool isIndexed);
            int pairSize = pair.EncodedSize;
            int size = ProtoSize.Message(PairsField, pairSize);
            if (written > 0 && size > limit - written)
            {
                break;
            }

            pair.WriteTo(new ProtoWriter(output.GetSpan(size)).Reserve(PairsField, pairSize));
            output.Advance(size);
            written += size;
            RememberKey(pair.Key);
            MovePast(pair.Key, isIndexed);
        }

        return written;
    }

    /// <summary>Returns the size of the next pairs that have been neither written nor measured.</summary>
    public long MeasureNext(in ReadState state, ReadOnlySpan<Revision> revisions)
    {
        KeysOnlyReader reader = _ahead ??= new(_index, LastKey.IsEmpty ? _start : [.. LastKey, 0], _revision);
        long size = 0;
        foreach (Revision revision in revisions)
        {
            KeyValueView pair = reader.Peek(state, revision, out bool isIndexed);
            size += ProtoSize.Message(PairsField, pair.EncodedSize);
            reader.MovePast(pair.Key, isIndexed);
        }

        return size;
    }

    private KeyValueView Peek(in ReadState state, Revision wanted, out bool isIndexed)
    {
        for (; HasEntry(); _position++)
        {
            KeyState entry = _leaf[_position];
            if (entry.IsLive && entry.Revision == wanted)
            {
                isIndexed = true;
                return new KeyValueView
                {
                    Key = _keys[_position],
                    CreateRevision = entry.Created,
                    ModRevision = entry.Modified,
                    Version = entry.Version,
                    Lease = entry.Lease,
                };
            }

            // Skip the keys that certainly did not exist at the revision.
            if (entry.IsLive || entry.Modified > _revision)
            {
                break;
            }
        }

        isIndexed = false;
        KeyValueView stored = state.Decoded(wanted);
        stored.Value = default;
        return stored;
    }

    private void MovePast(ReadOnlySpan<byte> key, bool isIndexed)
    {
        if (isIndexed)
        {
            _position++;
            return;
        }

        while (HasEntry() && _keys[_position].SequenceCompareTo(key) <= 0)
        {
            _position++;
        }
    }

    private bool HasEntry() => _position < _leaf.Count || TryLoadLeaf();

    private bool TryLoadLeaf()
    {
        while (_position == _leaf.Count && _nextLeaf is { } start)
        {
            _nextLeaf = _index.CopyLeaf(start, _leaf);
            LeafView view = _leaf.View;
            _keys.Clear();
            view.CopyKeys(0, view.Count, _keys);
            _position = view.LowerBound(start, out _);
            if (_leaf.LiveCount == 0 && _nextLeaf is not null)
            {
                _index.SkipSubtrees(ref _nextLeaf, new KeyRange(start, [0]), _revision, most: 0);
            }
        }

        return _position < _leaf.Count;
    }

    private void RememberKey(ReadOnlySpan<byte> key)
    {
        if (key.Length > _lastKey.Length)
        {
            _lastKey = new byte[2 * key.Length];
        }

        key.CopyTo(_lastKey);
        _lastKeyLength = key.Length;
    }
}
