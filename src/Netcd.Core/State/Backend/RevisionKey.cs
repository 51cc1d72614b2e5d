using System.Buffers.Binary;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Encodes the keys of the <c>key</c> bucket: the main revision (8 bytes, big-endian), <c>_</c>, the sub revision (8
/// bytes), and <c>t</c> for a tombstone.
/// </summary>
internal static class RevisionKey
{
    /// <summary>Length of the key of a put.</summary>
    public const int Length = 17;

    /// <summary>Length of the key of a tombstone.</summary>
    public const int TombstoneLength = 18;

    /// <summary>Encodes a revision into <paramref name="target"/>, which must have room for it.</summary>
    /// <returns>The number of bytes written.</returns>
    public static int Write(Span<byte> target, Revision revision, bool isTombstone = false)
    {
        BinaryPrimitives.WriteInt64BigEndian(target, revision.Main);
        target[8] = (byte)'_';
        BinaryPrimitives.WriteInt64BigEndian(target[9..], revision.Sub);
        if (!isTombstone)
        {
            return Length;
        }

        target[Length] = (byte)'t';
        return TombstoneLength;
    }

    /// <summary>Decodes a key. Returns false if it is not a revision key.</summary>
    public static bool TryRead(ReadOnlySpan<byte> key, out Revision revision, out bool isTombstone)
    {
        isTombstone = key.Length == TombstoneLength && key[Length] == (byte)'t';
        if ((key.Length != Length && !isTombstone) || key[8] != (byte)'_')
        {
            revision = default;
            return false;
        }

        revision = new Revision(BinaryPrimitives.ReadInt64BigEndian(key), BinaryPrimitives.ReadInt64BigEndian(key[9..]));
        return true;
    }
}
