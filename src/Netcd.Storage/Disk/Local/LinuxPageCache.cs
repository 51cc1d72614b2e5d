using System.Runtime.InteropServices;

namespace Netcd.Storage.Disk.Local;

/// <summary>Asks the kernel which pages of a mapped file it has cached.</summary>
/// <remarks>
/// mincore(2) answers for many pages in one call, on every file system. However, systemd's filter
/// <c>@system-service</c> does not include it, and by default kills a process that calls it. A filtered service
/// therefore tries a read that must not wait. Where the file system refuses that too, no page counts as cached.
/// </remarks>
/// <param name="file">The file, which stays open while the mapping is read.</param>
/// <param name="address">The start of its mapping.</param>
/// <param name="mayUseMincore">False to use only reads.</param>
internal sealed unsafe partial class LinuxPageCache(SafeHandle file, nint address, bool mayUseMincore) : IPageCache
{
    private const int ReadNoWait = 8;

    // This covers 32 of the largest pages of a database, with the smallest pages of a system.
    private const int MaxSystemPages = (32 * 16) + 1;

    /// <summary>Whether systemd has started this process with a filter for system calls.</summary>
    public static bool IsFilteredService { get; } =
        Environment.GetEnvironmentVariable("INVOCATION_ID") is not null && HasFilter();

    public bool IsCached(long offset, int length) =>
        TrySurvey(offset, length, 1, out uint cached) ? cached != 0 : CanReadNow(offset, length);

    public uint Survey(long offset, int pageSize, int pages) =>
        TrySurvey(offset, pageSize, pages, out uint cached) ? cached : 0;

    private static bool HasFilter()
    {
        try
        {
            return !File.ReadLines("/proc/self/status").Contains("Seccomp:\t0");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    [LibraryImport("libc", EntryPoint = "mincore")]
    private static partial int InCore(nint address, nint length, byte* states);

    // musl has a function for preadv2(2) only from version 1.2.5 on.
    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint ReadVector(
        nint call, SafeHandle file, nint* vector, nint count, long offset, nint highOffset, nint flags);

    private bool TrySurvey(long offset, int pageSize, int pages, out uint cached)
    {
        cached = 0;
        int shift = int.Log2(Environment.SystemPageSize);
        long first = offset >> shift;
        long length = offset + ((long)pages * pageSize) - (first << shift);
        byte* states = stackalloc byte[MaxSystemPages];
        if (!mayUseMincore || (length - 1) >> shift >= MaxSystemPages
            || InCore(address + (nint)(first << shift), (nint)length, states) != 0)
        {
            return false;
        }

        for (int page = 0; page < pages; page++, offset += pageSize)
        {
            uint isCached = 1;
            for (long at = offset >> shift; at <= (offset + pageSize - 1) >> shift; at++)
            {
                isCached &= states[at - first];
            }

            cached |= isCached << page;
        }

        return true;
    }

    private bool CanReadNow(long offset, int length)
    {
        int call = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 327,
            Architecture.Arm64 => 286,
            _ => 0,
        };
        byte sample;
        nint* vector = stackalloc nint[] { (nint)(&sample), 1 };
        for (long at = offset; at < offset + length; at += Environment.SystemPageSize)
        {
            if (call == 0 || ReadVector(call, file, vector, 1, at, 0, ReadNoWait) != 1)
            {
                return false;
            }
        }

        return true;
    }
}
