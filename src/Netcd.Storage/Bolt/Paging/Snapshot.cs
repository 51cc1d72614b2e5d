using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;
using Netcd.Storage.Disk;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>
/// One reference-counted committed state. The database itself holds a reference to the newest one. A count that has
/// reached zero never rises again, so the writer can tell without a lock that the pages used only by this state are
/// free.
/// </summary>
internal sealed unsafe class Snapshot
{
    public const int CacheLine = 64;

    // A smaller leaf is read whole, which takes fewer requests to the disk than finding its keys first.
    private const int MaxWholeLeafBytes = 64 << 10;

    private readonly RefCounted<IDiskFile> _file;
    private readonly RefCounted<IFileMapping> _sharedMapping;
    private readonly IFileMapping _mapping;
    private readonly byte* _address;
    private readonly ulong _end;
    private int _users = 1;

    public Snapshot(Meta meta, RefCounted<IDiskFile> file, RefCounted<IFileMapping> mapping, ulong unusedPages)
    {
        Meta = meta;
        UnusedPages = unusedPages;
        _file = file.Acquire();
        _sharedMapping = mapping.Acquire();
        _mapping = mapping.Value;
        _address = (byte*)_mapping.Address;
        _end = meta.HighWater * (ulong)meta.PageSize;
    }

    public Meta Meta { get; }

    /// <summary>The number of pages below the high-water mark that this state does not use.</summary>
    public ulong UnusedPages { get; }

    public int PageSize => Meta.PageSize;

    /// <summary>Null for a small file.</summary>
    public LookupReads? Lookups { get; init; }

    /// <summary>Null if the pages are not verified.</summary>
    public PageChecksums? Checksums { get; init; }

    /// <summary>Finds unreadable pages if there are no <see cref="Checksums"/>, which have their own probe.</summary>
    public PageProbe? Probe { get; init; }

    public IDiskFile File => _file.Value;

    /// <inheritdoc cref="IFileMapping.Cache"/>
    public IPageCache? Cache => _mapping.Cache;

    /// <summary>Whether the state has no users left. Once true, it stays true.</summary>
    public bool IsDead => Volatile.Read(ref _users) == 0;

    /// <summary>Adds a user. Returns false if the state is already dead.</summary>
    public bool TryAcquire()
    {
        int users = Volatile.Read(ref _users);
        while (users > 0)
        {
            int before = Interlocked.CompareExchange(ref _users, users + 1, users);
            if (before == users)
            {
                return true;
            }

            users = before;
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            _sharedMapping.Release();
            _file.Release();
        }
    }

    /// <summary>Returns a range of bytes from the pages of this state.</summary>
    /// <exception cref="InvalidDatabaseException">The range extends beyond them, or a page is damaged.</exception>
    public ReadOnlySpan<byte> Bytes(long offset, int length)
    {
        // The file's length was checked when it was opened or grown, so staying below _end is safe. A mapped read past
        // the end of the file would crash the process.
        if (offset < 0 || length < 0 || (ulong)offset + (uint)length > _end)
        {
            throw OutOfRange(offset, length);
        }

        if (Checksums is { } checksums && length > 0)
        {
            checksums.Verify(this, offset, length);
        }
        else
        {
            Probe?.Require(offset, length, Cache);
        }

        return UnverifiedBytes(offset, length);
    }

    /// <summary>Returns a range without any check. It must be inside the pages of this state.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> UnverifiedBytes(long offset, int length) =>
        _address != null ? new ReadOnlySpan<byte>(_address + offset, length) : _mapping.Slice(offset, length);

    /// <summary>
    /// Starts to load bytes into the processor's cache. This never reads the disk and never faults, whatever the range.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Prefetch(long offset, int length)
    {
        if (Sse.IsSupported && _address != null)
        {
            for (byte* at = _address + offset, end = at + length; at < end; at += CacheLine)
            {
                Sse.Prefetch0(at);
            }
        }
    }

    /// <summary>A leaf or branch page with its overflow pages.</summary>
    /// <exception cref="InvalidDatabaseException">There is no such page with this ID.</exception>
    public PageView Page(ulong id) => new(RawPage(id), (long)id * PageSize, id);

    /// <summary>Like <see cref="Page"/>, but avoids reading the neighboring pages from disk.</summary>
    /// <param name="id">The page.</param>
    /// <param name="skipsValues">
    /// Whether the values of a large leaf may stay unread. The caller must get a value through <see cref="Bytes"/>.
    /// </param>
    public PageView LonePage(ulong id, bool skipsValues = false)
    {
        // Where the cache is known, the PageLoader reads exactly the missing pages anyway.
        if (Lookups is null || Cache is not null)
        {
            return new(RawPage(id, skipsValues), (long)id * PageSize, id);
        }

        Lookups.Announce(id, 1);
        PageView page = Page(id);
        if (page.Pages > 1)
        {
            Lookups.Announce(id + 1, page.Pages - 1);
        }

        return page;
    }

    /// <summary>The bytes of any page but a meta, with its overflow pages.</summary>
    /// <exception cref="InvalidDatabaseException">The page extends beyond the database.</exception>
    public ReadOnlySpan<byte> RawPage(ulong id, bool skipsValues = false)
    {
        ulong highWater = Meta.HighWater;
        if (id < PageLayout.FirstDataPage || id >= highWater)
        {
            throw new InvalidDatabaseException($"page {id} is outside the {highWater} pages of the database");
        }

        int pageSize = Meta.PageSize;
        long offset = (long)id * pageSize;
        ReadOnlySpan<byte> bytes = Bytes(offset, pageSize);
        uint overflow = BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]);
        return overflow == 0 ? bytes : WithOverflow(id, offset, overflow, skipsValues);
    }

    private ReadOnlySpan<byte> WithOverflow(ulong id, long offset, uint overflow, bool skipsValues)
    {
        if (id + overflow >= Meta.HighWater)
        {
            throw new InvalidDatabaseException(
                $"page {id} with {overflow} overflow pages extends beyond the {Meta.HighWater} pages of the database");
        }

        long length = ((long)overflow + 1) * PageSize;
        if (skipsValues && length is > MaxWholeLeafBytes and <= int.MaxValue && _address != null)
        {
            return WithoutValues(id, offset, (int)length);
        }

        return length <= int.MaxValue
            ? Bytes(offset, (int)length)
            : throw new InvalidDatabaseException($"page {id} with {overflow} overflow pages is larger than 2 GiB, which is not supported");
    }

    // A leaf has at least two values, so a lookup would otherwise load and verify a large one that it does not need.
    private ReadOnlySpan<byte> WithoutValues(ulong id, long offset, int length)
    {
        var page = new PageView(UnverifiedBytes(offset, length), offset, id);
        Bytes(offset, PageLayout.HeaderSize + (page.Count * PageLayout.ElementSize));
        for (int i = 0; i < page.Count; i++)
        {
            Entry entry = page.Entry(i);
            Bytes(entry.At, entry.KeySize);
        }

        return UnverifiedBytes(offset, length);
    }

    private InvalidDatabaseException OutOfRange(long offset, int length) =>
        new($"bytes {offset}+{length} are outside the {Meta.HighWater} pages of the database");
}
