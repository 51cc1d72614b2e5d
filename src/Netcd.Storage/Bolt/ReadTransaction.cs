using System.Buffers.Binary;
using Netcd.Storage.Bolt.Checking;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Space;

namespace Netcd.Storage.Bolt;

/// <summary>
/// A snapshot of the database. Any number of threads may read it concurrently. Its spans are valid until it is
/// disposed.
/// </summary>
internal sealed class ReadTransaction : BoltTransaction
{
    private const int ChunkSize = 256 << 10;

    internal ReadTransaction(Snapshot snapshot)
        : base(snapshot)
    {
    }

    /// <summary>The ID of the commit that this transaction reads.</summary>
    public ulong Id => Snapshot.Meta.TransactionId;

    /// <summary>The <see cref="BoltDatabase.Stamp"/> of that commit.</summary>
    public ulong Stamp => Snapshot.Meta.Stamp;

    /// <summary>
    /// The size of the database in this snapshot, which is the length of the image that <see cref="WriteTo"/> writes.
    /// </summary>
    public long Size => (long)Snapshot.Meta.HighWater * Snapshot.PageSize;

    /// <summary>The pages that this state uses, if the transaction was begun for a verified image.</summary>
    internal PageBitmap? UsedPages { get; init; }

    /// <summary>The bucket that holds the top-level buckets.</summary>
    public ReadBucket Root => new(this, new BucketRoot { Page = Snapshot.Meta.RootPage, Sequence = Snapshot.Meta.RootSequence });

    /// <summary>Finds a top-level bucket.</summary>
    public bool TryGetBucket(ReadOnlySpan<byte> name, out ReadBucket bucket) => Root.TryGetBucket(name, out bucket);

    /// <summary>Number of pages up to the highest ever used.</summary>
    public ulong PageCount => Snapshot.Meta.HighWater;

    /// <summary>Reads the header of a page.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The id is not below <see cref="PageCount"/>.</exception>
    public BoltPage DescribePage(ulong id)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(id, PageCount);
        ReadOnlySpan<byte> header = Snapshot.Bytes((long)id * Snapshot.PageSize, PageLayout.HeaderSize);
        var kind = (BoltPageKind)BinaryPrimitives.ReadUInt16LittleEndian(header[8..]);
        return BinaryPrimitives.ReadUInt64LittleEndian(header) == id && Enum.IsDefined(kind)
            ? new BoltPage(id, kind, BinaryPrimitives.ReadUInt16LittleEndian(header[10..]), BinaryPrimitives.ReadUInt32LittleEndian(header[12..]))
            : new BoltPage(id, BoltPageKind.Unknown, 0, 0);
    }

    /// <summary>Bytes of a page.</summary>
    public int PageSize => Snapshot.PageSize;

    /// <summary>
    /// Returns the bytes of a page without its overflow pages. They are valid until the transaction ends.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The id is not below <see cref="PageCount"/>.</exception>
    public ReadOnlySpan<byte> ReadBytes(ulong id)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(id, PageCount);
        return Snapshot.Bytes((long)id * PageSize, PageSize);
    }

    /// <summary>Reads a page of any type.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The id is not below <see cref="PageCount"/>.</exception>
    /// <exception cref="InvalidDatabaseException">
    /// The page's header has another ID, or the page extends beyond the database.
    /// </exception>
    public BoltPageImage ReadPage(ulong id)
    {
        ReadOnlySpan<byte> bytes = ReadBytes(id);
        ulong carried = BinaryPrimitives.ReadUInt64LittleEndian(bytes);
        if (carried != id)
        {
            throw new InvalidDatabaseException($"page {id} has a header with page ID {carried}");
        }

        return new BoltPageImage(DescribePage(id), (id < PageLayout.FirstDataPage ? bytes : Snapshot.RawPage(id)).ToArray());
    }

    /// <summary>
    /// Finds the pages that this state does not use. It walks the whole state if the file stores no freelist.
    /// </summary>
    /// <returns>A function that returns whether a page ID is free.</returns>
    /// <exception cref="InvalidDatabaseException">The state is damaged.</exception>
    public Func<ulong, bool> FindFreePages() =>
        (Snapshot.Meta.FreelistPage == PageLayout.NoFreelist ? ReachablePages.FindFree(Snapshot) : FreelistPage.Read(Snapshot)).Contains;

    /// <summary>Checks the structure as <see cref="BoltDatabase.Check"/> does, even during commits.</summary>
    /// <returns>Up to 1000 problems, or an empty list if the snapshot is intact.</returns>
    /// <exception cref="InvalidDatabaseException">The stored list of free pages is damaged.</exception>
    public IReadOnlyList<string> Check()
    {
        PageBitmap? free = Snapshot.Meta.FreelistPage == PageLayout.NoFreelist ? null : FreelistPage.Read(Snapshot);
        return new TreeCheck(Snapshot, free).Run();
    }

    /// <summary>
    /// Reads part of this snapshot's image, which is a standalone database file with both meta pages rewritten.
    /// </summary>
    /// <param name="offset">The offset in the image, from 0 to <see cref="Size"/>.</param>
    /// <param name="destination">Receives the bytes.</param>
    /// <param name="keepsStamp">Whether the image includes the <see cref="Stamp"/>.</param>
    /// <returns>The number of bytes read, which is less than requested only at the end.</returns>
    /// <exception cref="InvalidDatabaseException">The file ends before the image, or a page is damaged.</exception>
    public int ReadImage(long offset, Span<byte> destination, bool keepsStamp = false) =>
        ReadImage(offset, destination, Snapshot.Meta with { Stamp = keepsStamp ? Stamp : 0, Digest = null });

    /// <summary>
    /// Like <see cref="ReadImage(long, Span{byte}, bool)"/>, but the image includes the digest of the page checksums,
    /// so that the receiver can verify it. bbolt ignores the digest.
    /// </summary>
    public int ReadSealedImage(long offset, Span<byte> destination, bool keepsStamp) =>
        ReadImage(offset, destination, Snapshot.Meta with { Stamp = keepsStamp ? Stamp : 0 });

    /// <summary>Writes the image of this snapshot to a stream, in chunks; a slow stream delays only the caller.</summary>
    /// <returns>Bytes written, equal to <see cref="Size"/>.</returns>
    public long WriteTo(Stream destination)
    {
        byte[] buffer = new byte[ChunkSize];
        long offset = 0;
        while (true)
        {
            int length = ReadImage(offset, buffer);
            if (length == 0)
            {
                return offset;
            }

            destination.Write(buffer.AsSpan(0, length));
            offset += length;
        }
    }

    private int ReadImage(long offset, Span<byte> destination, Meta meta)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        int length = (int)Math.Min(destination.Length, Math.Max(0, Size - offset));
        int size = PageSize;
        for (Span<byte> rest = destination[..length]; !rest.IsEmpty;)
        {
            int skipped = (int)(offset % size);
            int count;
            if (offset < 2 * size)
            {
                count = Math.Min(rest.Length, (2 * size) - (int)offset);
                meta.ToImageHead().AsSpan((int)offset, count).CopyTo(rest);
            }
            else if (skipped == 0 && rest.Length >= size)
            {
                count = rest.Length / size * size;
                ReadPages(offset, rest[..count]);
            }
            else
            {
                // Only a whole page can be verified.
                byte[] page = new byte[size];
                ReadPages(offset - skipped, page);
                count = Math.Min(rest.Length, size - skipped);
                page.AsSpan(skipped, count).CopyTo(rest);
            }

            offset += count;
            rest = rest[count..];
        }

        return length;
    }

    private void ReadPages(long offset, Span<byte> pages)
    {
        Snapshot snapshot = Snapshot;

        // After a read error, a verified image reads page by page, because the bad sector may be in a free page.
        bool isRead = UsedPages is not null && PageProbe.TryRead(snapshot.File, pages, offset);
        if (UsedPages is null && snapshot.File.Read(pages, offset) != pages.Length)
        {
            throw new InvalidDatabaseException(
                $"{snapshot.File.Path} ends before byte {offset + pages.Length} of its {PageCount} pages");
        }

        for (int at = 0, size = PageSize; UsedPages is not null && at < pages.Length; at += size)
        {
            ulong id = (ulong)((offset + at) / size);
            if (UsedPages.Contains(id))
            {
                if (!isRead && !PageProbe.TryRead(snapshot.File, pages.Slice(at, size), offset + at))
                {
                    throw snapshot.Checksums!.Report(id, PageProbe.Problem);
                }

                snapshot.Checksums!.VerifyCopy(id, pages.Slice(at, size));
            }
            else
            {
                pages.Slice(at, size).Clear();
            }
        }
    }
}
