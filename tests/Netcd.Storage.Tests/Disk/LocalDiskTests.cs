using System.Diagnostics;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Storage.Tests.Disk;

public sealed class LocalDiskTests() : RealDiskTests(new LocalDisk())
{
    private readonly LocalDisk _disk = new();

    /// <summary>A mapping shares the open file in the same way as a child process does between fork and exec.</summary>
    [LinuxTheory]
    [InlineData(LockKind.OpenFileDescription)]
    [InlineData(LockKind.Flock)]
    public void Closing_a_file_releases_its_lock_even_if_the_open_file_is_shared(LockKind kind)
    {
        using var folder = new TempFolder();
        IDiskFile first = _disk.Open(folder["f"], OpenMode.OpenOrCreate);
        Assert.True(first.TryLock(kind, exclusive: true));
        using IFileMapping sharing = first.Map(4096);
        first.Dispose();
        first.Dispose();

        using IDiskFile second = _disk.Open(folder["f"], OpenMode.ReadWrite);
        Assert.True(second.TryLock(kind, exclusive: true));
    }

    [LinuxTheory]
    [InlineData(LockKind.OpenFileDescription, "OFDLCK")]
    [InlineData(LockKind.Flock, "FLOCK")]
    public void Locks_are_of_the_kind_that_the_kernel_lists_for_etcd(LockKind kind, string name)
    {
        using var folder = new TempFolder();
        using IDiskFile file = _disk.Open(folder["f"], OpenMode.OpenOrCreate);
        Assert.True(file.TryLock(kind, exclusive: true));
        using Process stat = Process.Start(new ProcessStartInfo("stat", ["-c", "%i", folder["f"]]) { RedirectStandardOutput = true })!;
        string inode = stat.StandardOutput.ReadToEnd().Trim();
        string held = Assert.Single(File.ReadAllLines("/proc/locks"), l => l.Contains($":{inode} ", StringComparison.Ordinal));
        Assert.Contains(name, held);
        Assert.Contains("WRITE", held);
        Assert.EndsWith("0 EOF", held);
    }

    [LinuxFact]
    public void A_failing_sync_throws()
    {
        using IDiskFile device = _disk.Open("/dev/null", OpenMode.ReadWrite);
        Assert.Equal("fsync /dev/null: invalid argument", Assert.Throws<IOException>(device.Sync).Message);
        Assert.Equal("fdatasync /dev/null: invalid argument", Assert.Throws<IOException>(device.SyncData).Message);
    }
}
