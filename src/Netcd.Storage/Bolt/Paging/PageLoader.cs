using Netcd.Primitives;
using Netcd.Storage.Disk;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>Brings pages into memory with a system call, before the memory map touches them. Thread-safe.</summary>
/// <remarks>
/// A page fault cannot be moved to another thread, and a garbage collection has to wait for it, so it can stop the
/// whole process. The loader is asked about a page once in each period of <see cref="PageChecksums"/>. A page that the
/// kernel evicts within such a period, or soon after a survey, still causes a fault.
/// </remarks>
internal sealed class PageLoader(int pageSize)
{
    private const int GroupPages = 32;
    private const int MaxReadBytes = 256 << 10;

    // Random reads seldom meet a group twice in one period, and would each pay for a system call.
    private const uint SurveyPeriods = 5;

    // For each group of pages, the period of its last survey in the upper half, and the result in the lower half.
    private ulong[] _surveys = [];

    // While pages are missing, the kernel is also evicting others, so a survey would be outdated too soon.
    private volatile uint _surveysResumeIn;

    /// <summary>Makes a page readable through the memory map, and returns false if the disk fails.</summary>
    /// <param name="snapshot">The state that the page belongs to.</param>
    /// <param name="page">The page.</param>
    /// <param name="last">The last of the following pages that the caller needs too.</param>
    /// <param name="period">The current period.</param>
    /// <param name="probe">Finds unreadable pages on a system that does not tell which ones are cached.</param>
    /// <exception cref="PageNotCachedException"><see cref="CachedReads"/> forbids the disk.</exception>
    public bool TryLoad(Snapshot snapshot, long page, long last, uint period, PageProbe? probe)
    {
        if (DiskWait.IsChecked && !CachedReads.AreRequired)
        {
            DiskWait.AssertPossible("a page of the database");
        }

        IPageCache? cache = snapshot.Cache;
        if (cache is null ? probe?.IsNeeded(page) != true : IsCached(snapshot, cache, page, period))
        {
            return true;
        }

        if (CachedReads.AreRequired)
        {
            throw new PageNotCachedException();
        }

        using DiskWait.Scope wait = DiskWait.Begin();
        return cache is null ? probe!.IsReadable(page) : TryRead(snapshot.File, page, last);
    }

    private bool IsCached(Snapshot snapshot, IPageCache cache, long page, uint period)
    {
        if ((period >= _surveysResumeIn && IsInSurvey(snapshot, cache, page, period))
            || cache.IsCached(page * pageSize, pageSize))
        {
            return true;
        }

        _surveysResumeIn = period + (2 * SurveyPeriods);
        return false;
    }

    private bool IsInSurvey(Snapshot snapshot, IPageCache cache, long page, uint period)
    {
        (long group, long pages) = (page / GroupPages, (long)snapshot.Meta.HighWater);
        ulong[] surveys = _surveys;
        if (group >= surveys.Length)
        {
            // A race loses only some surveys, which are then repeated.
            _surveys = surveys = new ulong[((pages + (pages / 8)) / GroupPages) + 1];
        }

        ulong survey = Volatile.Read(ref surveys[group]);
        if (survey == 0 || period - (uint)(survey >> 32) >= SurveyPeriods)
        {
            long first = group * GroupPages;
            uint cached = cache.Survey(first * pageSize, pageSize, (int)Math.Min(GroupPages, pages - first));
            Volatile.Write(ref surveys[group], survey = ((ulong)period << 32) | cached);
        }

        return ((survey >> (int)(page % GroupPages)) & 1) != 0;
    }

    private bool TryRead(IDiskFile file, long page, long last)
    {
        int length = (int)Math.Min((last - page + 1) * pageSize, MaxReadBytes);
        if (length > pageSize)
        {
            // The read alone would ask the disk for one readahead window after another.
            file.Prefetch(page * pageSize, length);
        }

        byte[] buffer = BytePool.Rent(length);
        try
        {
            // If the long read fails, a later page may be the cause. That one is reported when its turn comes.
            return PageProbe.TryRead(file, buffer.AsSpan(0, length), page * pageSize)
                || (length > pageSize && PageProbe.TryRead(file, buffer.AsSpan(0, pageSize), page * pageSize));
        }
        finally
        {
            BytePool.Return(buffer);
        }
    }
}
