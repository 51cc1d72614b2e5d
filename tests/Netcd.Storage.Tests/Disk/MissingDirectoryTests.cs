using System.Runtime.ExceptionServices;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Storage.Tests.Disk;

public sealed class MissingDirectoryTests
{
    private readonly LocalDisk _disk = new();

    [LinuxFact]
    public void Missing_directory_causes_no_exception_internally()
    {
        using var folder = new TempFolder();
        int thread = Environment.CurrentManagedThreadId;
        int exceptions = 0;
        AppDomain.CurrentDomain.FirstChanceException += Count;
        try
        {
            Assert.Empty(_disk.List(folder["missing/wal"]));
            _disk.DeleteDirectory(folder["missing/wal"]);
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= Count;
        }

        Assert.Equal(0, exceptions);

        void Count(object? sender, FirstChanceExceptionEventArgs e)
        {
            if (Environment.CurrentManagedThreadId == thread)
            {
                exceptions++;
            }
        }
    }

    [LinuxFact]
    public void Directory_that_cannot_be_opened_is_not_taken_for_a_missing_one()
    {
        using var folder = new TempFolder();
        File.CreateSymbolicLink(folder["loop"], folder["loop"]);

        Assert.ThrowsAny<IOException>(() => _disk.List(folder["loop"]));
    }
}
