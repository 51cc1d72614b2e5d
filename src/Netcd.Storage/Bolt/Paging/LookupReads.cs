using Netcd.Storage.Disk;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>
/// Prefetches exactly the pages that a lookup is about to touch. An ordinary page fault also reads about a hundred
/// neighboring pages, which suits scans and small files but wastes I/O and cache on lookups in a large file.
/// Thread-safe, because a race only causes a redundant call.
/// </summary>
internal sealed class LookupReads(IDiskFile file, int pageSize)
{
    // Recently prefetched pages are probably still cached.
    private readonly uint[] _recent = new uint[1 << 16];

    /// <summary>Starts to read consecutive pages unless they are cached.</summary>
    public void Announce(ulong first, uint pages)
    {
        ref uint recent = ref _recent[(ushort)first];

        // Starting a read can wait too, for the file system's metadata or for room in the device's queue.
        if (recent != (uint)first && !CachedReads.AreRequired)
        {
            file.Prefetch((long)first * pageSize, (long)pages * pageSize);
            recent = (uint)first;
        }
    }
}
