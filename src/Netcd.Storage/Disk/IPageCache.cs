namespace Netcd.Storage.Disk;

/// <summary>Tells which bytes of a mapped file are in memory. It never waits for the disk. Thread-safe.</summary>
internal interface IPageCache
{
    /// <summary>Returns whether a range of at most 64 KiB can be read without the disk.</summary>
    bool IsCached(long offset, int length);

    /// <summary>
    /// Returns a bit for each of up to 32 consecutive pages, which is set if the page is known to be cached. It
    /// returns 0 if that would cost as much as asking about each page.
    /// </summary>
    uint Survey(long offset, int pageSize, int pages);
}
