using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Netcd.Core.State.Backend;

/// <summary>A number for each of many keys. Not thread-safe.</summary>
/// <remarks>
/// The keys are stored in a few large arrays. With an array for each, garbage collections would take most of the time.
/// </remarks>
internal sealed class KeyTable :
    IEqualityComparer<KeyTable.Place>, IAlternateEqualityComparer<ReadOnlySpan<byte>, KeyTable.Place>
{
    private const int FirstChunkBytes = 1 << 10;
    private const int MaxChunkBytes = 1 << 20;

    private readonly List<byte[]> _chunks = [new byte[FirstChunkBytes]];
    private readonly Dictionary<Place, int>.AlternateLookup<ReadOnlySpan<byte>> _numbers;
    private int _used;

    public KeyTable() => _numbers = new Dictionary<Place, int>(this).GetAlternateLookup<ReadOnlySpan<byte>>();

    /// <summary>Sets the number of a key, and returns its previous number, which is 0 for a new key.</summary>
    public int Exchange(ReadOnlySpan<byte> key, int number)
    {
        ref int stored = ref CollectionsMarshal.GetValueRefOrAddDefault(_numbers, key, out _);
        (number, stored) = (stored, number);
        return number;
    }

    public bool Equals(Place x, Place y) => x == y;

    public bool Equals(ReadOnlySpan<byte> alternate, Place other) => alternate.SequenceEqual(KeyAt(other));

    public int GetHashCode(Place obj) => GetHashCode(KeyAt(obj));

    public int GetHashCode(ReadOnlySpan<byte> alternate) => (int)XxHash3.HashToUInt64(alternate);

    public Place Create(ReadOnlySpan<byte> alternate)
    {
        if (_chunks[^1].Length - _used < alternate.Length)
        {
            _chunks.Add(new byte[Math.Max(alternate.Length, Math.Min(MaxChunkBytes, 2L * _chunks[^1].Length))]);
            _used = 0;
        }

        alternate.CopyTo(_chunks[^1].AsSpan(_used));
        _used += alternate.Length;
        return new(_chunks.Count - 1, _used - alternate.Length, alternate.Length);
    }

    private ReadOnlySpan<byte> KeyAt(Place place) => _chunks[place.Chunk].AsSpan(place.Offset, place.Length);

    /// <summary>Where a key is stored.</summary>
    internal readonly record struct Place(int Chunk, int Offset, int Length);
}
