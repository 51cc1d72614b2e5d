using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Space;

namespace Netcd.Storage.Bolt;

/// <summary>
/// Checks the leaves of a stamped image on their way to the disk. Opening a stamped file skips them, and reading it once more would take as long
/// as receiving it. For one thread at a time.
/// </summary>
public sealed class ArrivingImage
{
    private readonly PageBitmap _soundLeaves = new();
    private readonly int _pageSize;

    private ArrivingImage(Meta meta) => (_pageSize, Size) = (meta.PageSize, (long)meta.HighWater * meta.PageSize);

    /// <summary>Length of the image in bytes.</summary>
    public long Size { get; }

    /// <summary>Reads the first bytes of an image; null unless they are a meta page with a stamp.</summary>
    public static ArrivingImage? TryBegin(ReadOnlySpan<byte> first) =>
        first.Length >= Meta.StampedSize && Meta.TryRead(first, out Meta? meta, out _) && meta.Stamp != 0 ? new ArrivingImage(meta) : null;

    /// <summary>Looks at a part of the image that begins with a page.</summary>
    public void Observe(ReadOnlySpan<byte> part, long offset)
    {
        for (ulong id = (ulong)(offset / _pageSize); part.Length >= _pageSize; id++, part = part[_pageSize..])
        {
            if (PageView.IsSingleLeaf(part[.._pageSize], id))
            {
                _soundLeaves.Add(id, 1);
            }
        }
    }

    /// <summary>Checks the pages in use that were not seen to be sound leaves.</summary>
    /// <param name="stored">The image as it is stored now.</param>
    /// <param name="flatBucket">See <see cref="BoltOptions.FlatBucket"/>.</param>
    /// <exception cref="InvalidDatabaseException">A page is damaged or used twice.</exception>
    public void CheckRest(BoltDatabase stored, byte[] flatBucket)
    {
        using ReadTransaction read = stored.BeginRead();
        ReachablePages.FindFree(read.Snapshot, flatBucket, _soundLeaves);
    }
}
