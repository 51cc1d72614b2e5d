using System.Numerics;
using Netcd.Storage.Disk;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>Finds unreadable sectors with system calls, before the memory map touches them. Thread-safe.</summary>
/// <remarks>
/// A mapped read of such a sector kills the process with SIGBUS, which .NET cannot catch. A system call for every read
/// would be too slow, so each page that the file had when it was opened is probed once. A sector that fails later can
/// therefore end the process once, but not again after the restart.
/// </remarks>
internal sealed class PageProbe(IDiskFile file, Meta meta)
{
    /// <summary>Describes a page that the disk does not return.</summary>
    public const string Problem = "cannot be read";

    // The kernel reads at least this much, so one byte vouches for the rest.
    private const int SystemPageSize = 4096;

    private const int SurveyedPages = 32;

    private readonly int _shift = BitOperations.Log2((uint)meta.PageSize);
    private readonly bool[] _hasPassed = new bool[meta.HighWater];
    private volatile bool _isDistrusted;

    /// <summary>
    /// Whether a page passes if the kernel has it cached, which one call tells for many pages. Linux reports all pages
    /// of a file as cached to a process that may not write it.
    /// </summary>
    public bool TrustsCache { get; init; }

    /// <summary>Fills a buffer, and returns false if the disk fails or the file ends first.</summary>
    public static bool TryRead(IDiskFile file, Span<byte> buffer, long offset)
    {
        try
        {
            return file.Read(buffer, offset) == buffer.Length;
        }
        catch (IOException)
        {
            // A disk reports a bad sector in this way. The caller treats it as damage.
            return false;
        }
    }

    /// <summary>Returns the exception for a page that the disk does not return.</summary>
    public static InvalidDatabaseException Unreadable(ulong page) =>
        new($"database page {page} {Problem}") { DamagedPage = page };

    /// <summary>Probes pages on every call from now on, because the disk has begun to fail.</summary>
    public void Distrust() => _isDistrusted = true;

    /// <summary>Returns whether <see cref="IsReadable"/> has to ask the disk about a page.</summary>
    public bool IsNeeded(long page) => _isDistrusted || (page < _hasPassed.Length && !_hasPassed[page]);

    /// <summary>Returns whether a page may be read through the memory map.</summary>
    public bool IsReadable(long page)
    {
        if (!IsNeeded(page))
        {
            return true;
        }

        byte sample = 0;
        for (int at = 0; at < meta.PageSize; at += SystemPageSize)
        {
            if (!TryRead(file, new Span<byte>(ref sample), (page * meta.PageSize) + at))
            {
                return false;
            }
        }

        if (page < _hasPassed.Length)
        {
            _hasPassed[page] = true;
        }

        return true;
    }

    /// <summary>Probes the pages that contain a range of bytes.</summary>
    /// <exception cref="InvalidDatabaseException">One of them cannot be read.</exception>
    public void Require(long offset, int length, IPageCache? cache)
    {
        for (long page = offset >> _shift; page << _shift < offset + length; page++)
        {
            if (IsNeeded(page) && !IsCached(page, cache) && !IsReadable(page))
            {
                throw Unreadable((ulong)page);
            }
        }
    }

    private bool IsCached(long page, IPageCache? cache)
    {
        if (cache is null || !TrustsCache || _isDistrusted)
        {
            return false;
        }

        long first = page / SurveyedPages * SurveyedPages;
        int pages = (int)Math.Min(SurveyedPages, _hasPassed.Length - first);
        for (uint cached = cache.Survey(first << _shift, meta.PageSize, pages); cached != 0; cached &= cached - 1)
        {
            _hasPassed[first + BitOperations.TrailingZeroCount(cached)] = true;
        }

        return _hasPassed[page];
    }
}
