using System.Buffers.Binary;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Space;
using Netcd.Storage.Disk;

namespace Netcd.Storage.Bolt.Checksums;

/// <summary>
/// The pages of the newest state and the digest of their checksums. Only the writer uses it.
/// <para>
/// Each commit stores the digest in its meta page. The checksum file is therefore only a cache and needs no sync: if
/// it does not add up to the digest, the checksums are computed again from the pages, and those must add up instead.
/// The file has four little-endian bytes for each page, which are zero if the page is unused.
/// </para>
/// </summary>
internal sealed class ChecksumLedger(PageChecksums sums)
{
    private const int PagesPerBlock = 1024;
    private const int ScanBytes = 1 << 20;

    private readonly SortedSet<ulong> _changedBlocks = [];
    private ulong _lastChanged = ulong.MaxValue;

    public PageChecksums Sums => sums;

    /// <summary>The pages in use, without the meta pages.</summary>
    public PageBitmap Used { get; private set; } = new();

    /// <summary>A sum over the pages in use that depends on the position and the checksum of each.</summary>
    public ulong Digest { get; private set; }

    /// <summary>Adds a page that was written.</summary>
    public void Add(ulong page, uint checksum)
    {
        sums[page] = checksum;
        Used.Add(page, 1);
        Digest += TermOf(page);
        NoteChange(page);
    }

    /// <summary>Removes pages that are no longer used. Readers of older states can still verify them.</summary>
    public void Remove(PageRun run)
    {
        Used.Remove(run.Start, run.Length);
        for (ulong page = run.Start; page < run.Start + run.Length; page++)
        {
            Digest -= TermOf(page);
            NoteChange(page);
        }
    }

    /// <summary>Reads the checksum file. If it does not belong to the state, the ledger stays empty.</summary>
    public bool TryLoad(IDisk disk, string path, Meta meta)
    {
        if (meta.Digest is null || !disk.FileExists(path))
        {
            return false;
        }

        sums.Reserve(meta.HighWater);
        try
        {
            using IDiskFile file = disk.Open(path, OpenMode.Read);
            byte[] part = new byte[Math.Min(ScanBytes, (long)meta.HighWater * sizeof(uint))];
            for (ulong page = 0; page < meta.HighWater;)
            {
                part.AsSpan(file.Read(part, (long)page * sizeof(uint))).Clear();
                for (int at = 0; at < part.Length && page < meta.HighWater; at += sizeof(uint), page++)
                {
                    if (BinaryPrimitives.ReadUInt32LittleEndian(part.AsSpan(at)) is not 0 and var checksum)
                    {
                        Add(page, checksum);
                    }
                }
            }
        }
        catch (IOException)
        {
            // An unreadable cache is rebuilt like an outdated one, because the digest cannot match.
        }

        bool isCurrent = Digest == meta.Digest && Used.Count > 0;
        (Used, Digest) = isCurrent ? (Used, Digest) : (new PageBitmap(), 0);
        ForgetChanges();
        return isCurrent;
    }

    /// <summary>Fills an empty ledger by reading all pages of a state once, in the order of the file.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="flatBucket">The name of a bucket that is known to have no nested ones, or null.</param>
    /// <exception cref="InvalidDatabaseException">A page in use is damaged, unreadable or used twice.</exception>
    public void Compute(Snapshot snapshot, byte[]? flatBucket)
    {
        (int size, ulong end) = (snapshot.PageSize, snapshot.Meta.HighWater);
        sums.Reserve(end);
        var soundLeaves = new PageBitmap();
        byte[] part = new byte[Math.Min(ScanBytes, (long)end * size)];
        for (ulong page = PageLayout.FirstDataPage; page < end;)
        {
            int length = (int)Math.Min(part.Length, (long)(end - page) * size);
            bool isRead = PageProbe.TryRead(snapshot.File, part.AsSpan(0, length), (long)page * size);
            for (int at = 0; at < part.Length && page < end; at += size, page++)
            {
                Span<byte> bytes = part.AsSpan(at, size);
                bool isReadable = isRead || PageProbe.TryRead(snapshot.File, bytes, (long)page * size);
                sums[page] = isReadable ? PageChecksums.Of(bytes) : 0;
                if (isReadable && PageView.IsSingleLeaf(bytes, page))
                {
                    soundLeaves.Add(page, 1);
                }
            }
        }

        // Damage to the leaves of a flat bucket is left to the digest, which tells that the file was changed.
        PageBitmap free = ReachablePages.FindUnused(snapshot, flatBucket, flatBucket is null ? soundLeaves : null);
        for (ulong page = PageLayout.FirstDataPage; page < end; page++)
        {
            if (!free.Contains(page))
            {
                Add(page, sums[page] != 0 ? sums[page] : throw PageProbe.Unreadable(page));
            }
        }
    }

    /// <summary>Writes the changed parts of the checksum file.</summary>
    /// <param name="disk">The disk that holds the file.</param>
    /// <param name="path">The path of the file.</param>
    /// <param name="isWhole">Whether to replace everything that the file holds.</param>
    /// <exception cref="IOException">The disk failed. The next call writes the same parts again.</exception>
    public void Save(IDisk disk, string path, bool isWhole)
    {
        using IDiskFile file = disk.Open(path, OpenMode.OpenOrCreate);
        if (isWhole)
        {
            foreach (ulong page in Used.Members())
            {
                NoteChange(page);
            }

            file.SetLength(0);
        }

        Span<byte> block = stackalloc byte[PagesPerBlock * sizeof(uint)];
        foreach (ulong number in _changedBlocks)
        {
            ulong first = number * PagesPerBlock;
            block.Clear();
            for (int i = 0; i < PagesPerBlock; i++)
            {
                if (Used.Contains(first + (ulong)i))
                {
                    BinaryPrimitives.WriteUInt32LittleEndian(block[(i * sizeof(uint))..], sums[first + (ulong)i]);
                }
            }

            file.Write(block, (long)first * sizeof(uint));
        }

        ForgetChanges();
    }

    private void NoteChange(ulong page)
    {
        if (page / PagesPerBlock != _lastChanged)
        {
            _changedBlocks.Add(_lastChanged = page / PagesPerBlock);
        }
    }

    private void ForgetChanges()
    {
        _changedBlocks.Clear();
        _lastChanged = ulong.MaxValue;
    }

    private ulong TermOf(ulong page) => Meta.Mix((page << 32) ^ sums[page]);
}
