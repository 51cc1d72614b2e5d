using Netcd.Storage.Disk;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>
/// Asks the kernel for exactly the pages that a lookup is about to touch. A fault on a page that nobody asked for reads a hundred neighbours
/// with it, which suits scans and small files, and wastes disk and cache on lookups in a large one. Thread-safe: a race costs one call.
/// </summary>
internal sealed class LookupReads(IDiskFile file, int pageSize)
{
    // Pages that were asked for lately are most likely still cached.
    private readonly uint[] _recent = new uint[1 << 16];

    /// <summary>Starts to read consecutive pages unless they are cached.</summary>
    public void Announce(ulong first, uint pages)
    {
        ref uint recent = ref _recent[(ushort)first];
        if (recent != (uint)first)
        {
            file.Prefetch((long)first * pageSize, (long)pages * pageSize);
            recent = (uint)first;
        }
    }
}
