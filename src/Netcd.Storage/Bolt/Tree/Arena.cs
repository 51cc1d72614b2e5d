namespace Netcd.Storage.Bolt.Tree;

/// <summary>
/// Holds the keys and values that a write transaction has copied. The bytes never move before the transaction ends, so
/// spans stay valid. A position is negative and consists of the sign bit, the chunk number and the offset in the chunk.
/// </summary>
internal sealed class Arena
{
    private const int ChunkSize = 256 << 10;
    private const int LargeSize = 64 << 10;
    private const int MostChunksKept = 64;

    private readonly List<byte[]> _chunks = [];
    private readonly List<byte[]> _reusable = [];
    private readonly List<byte[]> _spare = [];
    private int _current = -1;
    private int _used;

    /// <summary>Reserves room for a key and the value that follows it.</summary>
    /// <param name="size">Bytes of both.</param>
    /// <param name="at">Position of the reserved bytes.</param>
    public Span<byte> Reserve(int size, out long at)
    {
        if (size > LargeSize)
        {
            // A large value gets its own chunk, which is dropped after the transaction. The current chunk continues to
            // be filled.
            _chunks.Add(GC.AllocateUninitializedArray<byte>(size));
            at = Position(_chunks.Count - 1, 0);
            return _chunks[^1];
        }

        if (_current < 0 || ChunkSize - _used < size)
        {
            StartChunk();
        }

        at = Position(_current, _used);
        Span<byte> room = _chunks[_current].AsSpan(_used, size);
        _used += size;
        return room;
    }

    public ReadOnlySpan<byte> Bytes(long at, int length) => _chunks[(int)((at & long.MaxValue) >> 32)].AsSpan((int)(uint)at, length);

    /// <summary>
    /// Clears the arena. It keeps as many chunks as this transaction used, plus half of the unused ones.
    /// </summary>
    public void Reset()
    {
        int keep = Math.Min(MostChunksKept, _reusable.Count + (_spare.Count / 2));
        _spare.AddRange(_reusable);
        if (_spare.Count > keep)
        {
            _spare.RemoveRange(keep, _spare.Count - keep);
        }

        _chunks.Clear();
        _reusable.Clear();
        _current = -1;
        _used = 0;
    }

    private static long Position(int chunk, int offset) => long.MinValue | ((long)chunk << 32) | (uint)offset;

    private void StartChunk()
    {
        if (_spare.Count > 0)
        {
            _chunks.Add(_spare[^1]);
            _spare.RemoveAt(_spare.Count - 1);
        }
        else
        {
            // The chunks that are kept for reuse would otherwise be copied from generation to generation.
            _chunks.Add(GC.AllocateUninitializedArray<byte>(ChunkSize, pinned: _reusable.Count < MostChunksKept));
        }

        _current = _chunks.Count - 1;
        _reusable.Add(_chunks[_current]);
        _used = 0;
    }
}
