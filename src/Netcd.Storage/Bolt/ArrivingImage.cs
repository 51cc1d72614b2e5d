using Netcd.Storage.Bolt.Checksums;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Space;
using Netcd.Storage.Disk;

namespace Netcd.Storage.Bolt;

/// <summary>
/// Checks the leaves of an image and computes its checksums while it is being received, because reading the file again
/// would take as long as receiving it. Not thread-safe.
/// </summary>
internal sealed class ArrivingImage
{
    private readonly PageBitmap _soundLeaves = new();
    private readonly List<uint> _checksums = [];
    private readonly Meta _meta;
    private readonly int _pageSize;

    private ArrivingImage(Meta meta) =>
        (_meta, _pageSize, Size) = (meta, meta.PageSize, (long)meta.HighWater * meta.PageSize);

    /// <summary>Whether the image carries the digest of its checksums, which only netcd sends.</summary>
    public bool HasDigest => _meta.Digest is not null;

    /// <summary>Length of the image in bytes.</summary>
    public long Size { get; }

    /// <summary>
    /// Starts checking an image from its first bytes. Returns null unless they are a meta page with a stamp.
    /// </summary>
    public static ArrivingImage? TryBegin(ReadOnlySpan<byte> first) =>
        TryBeginAny(first) is { _meta.Stamp: not 0 } image ? image : null;

    /// <summary>Starts checking an image from its first bytes. Returns null unless they are a meta page.</summary>
    public static ArrivingImage? TryBeginAny(ReadOnlySpan<byte> first) =>
        Meta.TryRead(first, out Meta? meta, out _) ? new ArrivingImage(meta) : null;

    /// <summary>Checks a part of the image, which must begin at a page boundary after the previous one.</summary>
    public void Observe(ReadOnlySpan<byte> part, long offset)
    {
        for (ulong id = (ulong)(offset / _pageSize); part.Length >= _pageSize; id++, part = part[_pageSize..])
        {
            _checksums.Add(PageChecksums.Of(part[.._pageSize]));
            if (PageView.IsSingleLeaf(part[.._pageSize], id))
            {
                _soundLeaves.Add(id, 1);
            }
        }
    }

    /// <summary>Checks the pages in use that <see cref="Observe"/> did not find to be valid leaves.</summary>
    /// <param name="stored">The received database.</param>
    /// <param name="flatBucket">See <see cref="BoltOptions.FlatBucket"/>.</param>
    /// <exception cref="InvalidDatabaseException">A page is damaged or used twice.</exception>
    public void CheckRest(BoltDatabase stored, byte[] flatBucket)
    {
        using ReadTransaction read = stored.BeginRead();
        ReachablePages.FindFree(read.Snapshot, flatBucket, _soundLeaves);
    }

    /// <summary>
    /// Checks the structure and the digest of the complete image, and saves its checksums. An image without a digest
    /// gets one, so that later damage is noticed.
    /// </summary>
    /// <param name="disk">The disk that holds the files.</param>
    /// <param name="stored">The received database, opened read-only and without checksums.</param>
    /// <param name="flatBucket">See <see cref="BoltOptions.FlatBucket"/>.</param>
    /// <param name="checksumPath">See <see cref="BoltOptions.ChecksumPath"/>.</param>
    /// <exception cref="InvalidDatabaseException">The image is damaged or incomplete.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Seal(IDisk disk, BoltDatabase stored, byte[] flatBucket, string checksumPath)
    {
        using ReadTransaction read = stored.BeginRead();
        if (read.Snapshot.Meta != _meta || (ulong)_checksums.Count < _meta.HighWater)
        {
            throw new InvalidDatabaseException("its meta pages do not describe the pages that arrived");
        }

        // Only an image from netcd is known to have no nested buckets in the large one.
        bool isFlat = HasDigest || _meta.Stamp != 0;
        PageBitmap free = ReachablePages.FindUnused(read.Snapshot, isFlat ? flatBucket : null, _soundLeaves);
        var ledger = new ChecksumLedger(new PageChecksums(_pageSize));
        foreach (ulong page in free.Complement(_meta.HighWater).Members())
        {
            ledger.Add(page, _checksums[(int)page]);
        }

        if (HasDigest && _meta.Digest != ledger.Digest)
        {
            throw new InvalidDatabaseException("its pages do not match the checksum that the sender computed");
        }

        ledger.Save(disk, checksumPath, isWhole: true);
        if (!HasDigest)
        {
            using IDiskFile file = disk.Open(stored.Path, OpenMode.ReadWrite);
            file.Write((_meta with { Digest = ledger.Digest }).ToImageHead(), 0);
            file.Sync();
        }
    }
}
