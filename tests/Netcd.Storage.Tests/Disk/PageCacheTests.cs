using Microsoft.Win32.SafeHandles;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Storage.Tests.Disk;

/// <summary>Asks the real kernel about a sparse file, whose holes are not cached until something reads them.</summary>
public sealed class PageCacheTests
{
    private const int Page = 64 << 10;
    private const long Hole = 64 << 20;

    [LinuxFact]
    public void Only_written_pages_are_cached() => WithFile(mayUseMincore: true, static cache =>
    {
        Assert.True(cache.IsCached(Page, Page));
        Assert.True(cache.IsCached(Page + 1024, 1024));
        Assert.False(cache.IsCached(Hole, Page));
        Assert.False(cache.IsCached(2 * Page - 1024, 2048));
        Assert.Equal(0b10u, cache.Survey(0, Page, 32));
        Assert.Equal(0b1100u, cache.Survey(Page - 2048, 1024, 4));
    });

    [LinuxFact]
    public void A_filtered_service_makes_no_survey_and_finds_no_page_beyond_the_file() =>
        WithFile(mayUseMincore: false, static cache =>
        {
            Assert.Equal(0u, cache.Survey(0, Page, 32));
            Assert.False(cache.IsCached(2 * Hole, Page));
        });

    private static void WithFile(bool mayUseMincore, Action<IPageCache> check)
    {
        using var folder = new TempFolder();
        SafeFileHandle handle = LinuxDisk.OpenHandle(folder["db"], Libc.OpenReadWrite | Libc.OpenCreate);
        using var file = new LinuxFile(folder["db"], handle);
        file.SetLength(2 * Hole);
        file.Write(new byte[Page], Page);
        using IFileMapping mapping = file.Map(4 * Hole);
        check(new LinuxPageCache(handle, mapping.Address, mayUseMincore));
    }
}
