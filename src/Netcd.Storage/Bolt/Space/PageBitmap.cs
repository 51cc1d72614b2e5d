using System.Numerics;

namespace Netcd.Storage.Bolt.Space;

/// <summary>A set of pages, one bit each; grows as needed.</summary>
internal sealed class PageBitmap
{
    private ulong[] _words = new ulong[64];

    public ulong Count { get; private set; }

    public bool Contains(ulong page) => page / 64 < (ulong)_words.Length && (_words[page / 64] >> (int)(page % 64) & 1) != 0;

    public PageBitmap Clone() => new() { _words = (ulong[])_words.Clone(), Count = Count };

    /// <summary>Returns the data pages below a high-water mark that are not in this set.</summary>
    public PageBitmap Complement(ulong highWater)
    {
        var others = new PageBitmap();
        for (ulong id = Paging.PageLayout.FirstDataPage; id < highWater; id++)
        {
            if (!Contains(id))
            {
                others.Add(id, 1);
            }
        }

        return others;
    }

    /// <summary>Adds pages.</summary>
    /// <returns>False if a page was already in the set. The other pages are still added.</returns>
    public bool Add(ulong start, uint length)
    {
        ulong end = start + length;
        if ((end + 63) / 64 > (ulong)_words.Length)
        {
            Array.Resize(ref _words, checked((int)Math.Max((ulong)_words.Length * 2, (end + 63) / 64)));
        }

        bool allNew = true;
        for (ulong page = start; page < end;)
        {
            int bits = (int)Math.Min(64 - (page % 64), end - page);
            ulong mask = Mask((int)(page % 64), bits);
            ref ulong word = ref _words[page / 64];
            allNew &= (word & mask) == 0;
            Count += (ulong)BitOperations.PopCount(mask & ~word);
            word |= mask;
            page += (ulong)bits;
        }

        return allNew;
    }

    /// <summary>Removes pages that are all in the set.</summary>
    public void Remove(ulong start, uint length)
    {
        ulong end = start + length;
        for (ulong page = start; page < end;)
        {
            int bits = (int)Math.Min(64 - (page % 64), end - page);
            _words[page / 64] &= ~Mask((int)(page % 64), bits);
            page += (ulong)bits;
        }

        Count -= length;
    }

    /// <summary>Finds the first run of consecutive pages at or after a page.</summary>
    /// <param name="length">Pages needed.</param>
    /// <param name="from">Where to start looking.</param>
    /// <returns>Its first page, or 0 when there is none.</returns>
    public ulong FindRun(uint length, ulong from)
    {
        ulong page = NextMember(from);
        while (page != 0)
        {
            ulong end = NextGap(page, page + length);
            if (end - page >= length)
            {
                return page;
            }

            page = NextMember(end);
        }

        return 0;
    }

    /// <summary>
    /// Returns the first page of the run that ends just before <paramref name="end"/>, or <paramref name="end"/> itself
    /// if there is no such run.
    /// </summary>
    public ulong RunBefore(ulong end)
    {
        while (end > 0 && Contains(end - 1))
        {
            // A whole word at a time.
            end -= end % 64 == 0 && _words[(end / 64) - 1] == ulong.MaxValue ? 64UL : 1UL;
        }

        return end;
    }

    /// <summary>Enumerates the pages in ascending order. The set must not contain page 0.</summary>
    public IEnumerable<ulong> Members()
    {
        for (ulong page = NextMember(0); page != 0; page = NextMember(page + 1))
        {
            yield return page;
        }
    }

    /// <summary>First page of the set at or after a page; 0 when there is none.</summary>
    public ulong NextMember(ulong from)
    {
        ulong index = from / 64;
        if (index >= (ulong)_words.Length)
        {
            return 0;
        }

        ulong word = _words[index] & (ulong.MaxValue << (int)(from % 64));
        if (word == 0)
        {
            int empty = _words.AsSpan((int)index + 1).IndexOfAnyExcept(0UL);
            if (empty < 0)
            {
                return 0;
            }

            index += 1 + (ulong)empty;
            word = _words[index];
        }

        return (index * 64) + (ulong)BitOperations.TrailingZeroCount(word);
    }

    /// <summary>First page at or after a page that is not in the set, looking no further than <paramref name="limit"/>.</summary>
    private ulong NextGap(ulong from, ulong limit)
    {
        ulong page = from;
        while (page < limit)
        {
            ulong index = page / 64;
            ulong gaps = index < (ulong)_words.Length ? ~_words[index] & (ulong.MaxValue << (int)(page % 64)) : ulong.MaxValue << (int)(page % 64);
            if (gaps != 0)
            {
                return Math.Min((index * 64) + (ulong)BitOperations.TrailingZeroCount(gaps), limit);
            }

            page = (index + 1) * 64;
        }

        return limit;
    }

    private static ulong Mask(int from, int bits) => (bits == 64 ? ulong.MaxValue : (1UL << bits) - 1) << from;
}
