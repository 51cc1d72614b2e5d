using System.Numerics;
using System.Runtime.CompilerServices;
using Netcd.Primitives.Checksums;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>
/// The CRC-32C of each page, which bbolt's format has no room for. Any thread may verify, and only the writer sets
/// checksums. They do not interfere, because a commit never writes a page that a reader can reach.
/// </summary>
/// <param name="pageSize">The bytes of a page, a power of two.</param>
internal sealed class PageChecksums(int pageSize)
{
    private readonly int _shift = BitOperations.Log2((uint)pageSize);
    private readonly PageLoader _loader = new(pageSize);
    private uint[] _sums = [];

    // The period in which each page last passed. Verifying every access would cost more than the rest of a lookup.
    private uint[] _verifiedIn = [];
    private uint _period = 1;

    /// <summary>Is told about each damaged page before the reader gets the exception.</summary>
    public Action<InvalidDatabaseException>? OnDamage { get; init; }

    /// <summary>Finds unreadable pages before they are verified, or null to do without.</summary>
    public PageProbe? Probe { get; init; }

    /// <summary>The checksum of a page. It is never 0, which marks an unused page in the checksum file.</summary>
    public uint this[ulong page]
    {
        get => Volatile.Read(ref _sums)[page];
        set
        {
            Reserve(page + 1);
            _sums[page] = value;
            _verifiedIn[page] = 0;
        }
    }

    /// <summary>Turns the CRC-32C of a whole page into its checksum.</summary>
    public static uint FromCrc(uint crc) => Math.Max(1, crc);

    /// <summary>Computes the checksum of a page.</summary>
    public static uint Of(ReadOnlySpan<byte> page) => FromCrc(Crc32C.Append(0, page));

    /// <summary>Makes room for the pages below a high-water mark.</summary>
    public void Reserve(ulong pages)
    {
        if (pages > (ulong)_sums.Length)
        {
            int length = checked((int)(pages + (pages / 8) + 64));
            uint[] sums = _sums;
            Array.Resize(ref sums, length);
            Volatile.Write(ref _sums, sums);
            Volatile.Write(ref _verifiedIn, new uint[length]);
        }
    }

    /// <summary>Starts a new period, in which each page is verified again on its first use.</summary>
    public void Forget() => Interlocked.Increment(ref _period);

    /// <summary>Verifies the pages that contain a non-empty range, unless they have passed in this period.</summary>
    /// <exception cref="InvalidDatabaseException">One of them is damaged.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Verify(Snapshot snapshot, long offset, int length)
    {
        (long first, long last) = (offset >> _shift, (offset + length - 1) >> _shift);
        if (first != last || _verifiedIn[first] != _period)
        {
            VerifyEach(snapshot, first, last);
        }
    }

    /// <summary>Verifies a copy of a page.</summary>
    /// <exception cref="InvalidDatabaseException">It is damaged.</exception>
    public void VerifyCopy(ulong page, ReadOnlySpan<byte> bytes)
    {
        if (Of(bytes) != this[page])
        {
            throw Report(page, "does not match its checksum");
        }
    }

    /// <summary>Reports a damaged page, and returns the exception that describes it.</summary>
    public InvalidDatabaseException Report(ulong page, string problem)
    {
        var damage = new InvalidDatabaseException($"database page {page} {problem}") { DamagedPage = page };
        Probe?.Distrust();
        OnDamage?.Invoke(damage);
        return damage;
    }

    private void VerifyEach(Snapshot snapshot, long first, long last)
    {
        (uint[] verifiedIn, uint period) = (_verifiedIn, _period);
        for (long page = first; page <= last; page++)
        {
            if (verifiedIn[page] != period)
            {
                if (!_loader.TryLoad(snapshot, page, last, period, Probe))
                {
                    throw Report((ulong)page, PageProbe.Problem);
                }

                VerifyCopy((ulong)page, snapshot.UnverifiedBytes(page << _shift, pageSize));
                verifiedIn[page] = period;
            }
        }
    }
}
