using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>Content of a meta page: the root of one committed state.</summary>
internal sealed record Meta
{
    private const uint Magic = 0xED0CDAED;
    private const uint Version = 2;
    private const int ChecksumAt = PageLayout.HeaderSize + 56;

    /// <summary>The size of a meta on its page, including the header.</summary>
    public const int Size = ChecksumAt + 8;

    /// <summary>The size including the <see cref="Stamp"/>, which follows the meta in the same sector.</summary>
    public const int StampedSize = Size + 8;

    /// <summary>The size including the <see cref="Digest"/> and its guard, and the writer's mark.</summary>
    public const int SealedSize = MarkAt + 8;

    private const int MarkAt = StampedSize + 16;

    public required int PageSize { get; init; }
    public uint Flags { get; init; }
    public required ulong RootPage { get; init; }
    public ulong RootSequence { get; init; }
    public required ulong FreelistPage { get; init; }

    /// <summary>First page id never used.</summary>
    public required ulong HighWater { get; init; }
    public required ulong TransactionId { get; init; }

    /// <summary>Stored in bytes that bbolt never reads and always overwrites with zeros.</summary>
    public ulong Stamp { get; init; }

    /// <summary>
    /// The digest of the checksums of all pages in use, or null if the program that wrote the meta keeps none. It is
    /// stored like the stamp, with a guard that ties it to the other fields.
    /// </summary>
    public ulong? Digest { get; init; }

    /// <summary>Whether the meta was read with a digest, but without the mark that follows it since 0.5.</summary>
    public bool LacksMark { get; init; }

    /// <summary>Spreads every bit of a number over the whole result, as the SplitMix64 generator does.</summary>
    public static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    /// <summary>Reads a meta page.</summary>
    /// <param name="page">At least <see cref="Size"/> bytes of the page.</param>
    /// <param name="meta">The meta, if it is valid.</param>
    /// <param name="problem">The reason why it is not valid.</param>
    public static bool TryRead(ReadOnlySpan<byte> page, [NotNullWhen(true)] out Meta? meta, [NotNullWhen(false)] out string? problem)
    {
        meta = null;
        problem = Problem(page);
        if (problem is not null)
        {
            return false;
        }

        ReadOnlySpan<byte> body = page[PageLayout.HeaderSize..];
        meta = new Meta
        {
            PageSize = (int)BinaryPrimitives.ReadUInt32LittleEndian(body[8..]),
            Flags = BinaryPrimitives.ReadUInt32LittleEndian(body[12..]),
            RootPage = BinaryPrimitives.ReadUInt64LittleEndian(body[16..]),
            RootSequence = BinaryPrimitives.ReadUInt64LittleEndian(body[24..]),
            FreelistPage = BinaryPrimitives.ReadUInt64LittleEndian(body[32..]),
            HighWater = BinaryPrimitives.ReadUInt64LittleEndian(body[40..]),
            TransactionId = BinaryPrimitives.ReadUInt64LittleEndian(body[48..]),
            Stamp = page.Length < StampedSize ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(page[Size..]),
            Digest = page.Length < SealedSize ? null : ReadDigest(page),
            LacksMark = page.Length >= SealedSize && ReadDigest(page) is not null
                && !page[MarkAt..SealedSize].ContainsAnyExcept((byte)0),
        };
        return true;
    }

    /// <summary>Writes header and meta at the start of a zeroed page.</summary>
    public void Write(Span<byte> page, ulong pageId)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(page, pageId);
        BinaryPrimitives.WriteUInt16LittleEndian(page[8..], PageLayout.MetaFlag);
        Span<byte> body = page[PageLayout.HeaderSize..];
        BinaryPrimitives.WriteUInt32LittleEndian(body, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(body[4..], Version);
        BinaryPrimitives.WriteUInt32LittleEndian(body[8..], (uint)PageSize);
        BinaryPrimitives.WriteUInt32LittleEndian(body[12..], Flags);
        BinaryPrimitives.WriteUInt64LittleEndian(body[16..], RootPage);
        BinaryPrimitives.WriteUInt64LittleEndian(body[24..], RootSequence);
        BinaryPrimitives.WriteUInt64LittleEndian(body[32..], FreelistPage);
        BinaryPrimitives.WriteUInt64LittleEndian(body[40..], HighWater);
        BinaryPrimitives.WriteUInt64LittleEndian(body[48..], TransactionId);
        BinaryPrimitives.WriteUInt64LittleEndian(page[ChecksumAt..], Checksum(page));
        BinaryPrimitives.WriteUInt64LittleEndian(page[Size..], Stamp);
        if (Digest is { } digest)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(page[StampedSize..], digest);
            BinaryPrimitives.WriteUInt64LittleEndian(page[(StampedSize + 8)..], Mix(digest ^ Checksum(page)));
            (LacksMark ? [] : "netcd0.5"u8).CopyTo(page[MarkAt..]);
        }
    }

    /// <summary>
    /// Returns the two meta pages of an image. As in bbolt, both have the same root, and the second is one commit older
    /// so that the first takes precedence.
    /// </summary>
    public byte[] ToImageHead()
    {
        byte[] head = new byte[2 * PageSize];
        Write(head, 0);
        (this with { TransactionId = TransactionId - 1 }).Write(head.AsSpan(PageSize), 1);
        return head;
    }

    public static ulong StoredChecksum(ReadOnlySpan<byte> page) => BinaryPrimitives.ReadUInt64LittleEndian(page[ChecksumAt..]);

    private static ulong? ReadDigest(ReadOnlySpan<byte> page)
    {
        ulong digest = BinaryPrimitives.ReadUInt64LittleEndian(page[StampedSize..]);
        ulong guard = BinaryPrimitives.ReadUInt64LittleEndian(page[(StampedSize + 8)..]);
        return guard == Mix(digest ^ StoredChecksum(page)) ? digest : null;
    }

    private static string? Problem(ReadOnlySpan<byte> page)
    {
        if (page.Length < Size)
        {
            return "the file ends before this page";
        }

        uint magic = BinaryPrimitives.ReadUInt32LittleEndian(page[PageLayout.HeaderSize..]);
        uint version = BinaryPrimitives.ReadUInt32LittleEndian(page[(PageLayout.HeaderSize + 4)..]);
        uint pageSize = BinaryPrimitives.ReadUInt32LittleEndian(page[(PageLayout.HeaderSize + 8)..]);
        ulong stored = StoredChecksum(page);
        if (magic != Magic)
        {
            return $"magic number 0x{magic:x8}, not 0x{Magic:x8}";
        }

        if (version != Version)
        {
            return $"version {version}, not {Version}";
        }

        if (stored != Checksum(page))
        {
            return $"checksum error: 0x{stored:x16} stored, 0x{Checksum(page):x16} computed";
        }

        bool power = pageSize is >= PageLayout.MinPageSize and <= PageLayout.MaxPageSize && (pageSize & (pageSize - 1)) == 0;
        return power ? null : $"page size {pageSize}";
    }

    // FNV-1a, 64 bit, over everything between the page header and the checksum.
    private static ulong Checksum(ReadOnlySpan<byte> page)
    {
        ulong hash = 14695981039346656037;
        foreach (byte b in page[PageLayout.HeaderSize..ChecksumAt])
        {
            hash = (hash ^ b) * 1099511628211;
        }

        return hash;
    }
}
