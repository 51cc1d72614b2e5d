using System.Reflection;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Storage.Tests.Disk;

public sealed class WindowsDiskTests
{
    private const int Old = 1;
    private const int New = 2;
    private const int MaxSteps = 8;

    [Fact]
    public void Open_file_is_replaced_and_its_space_is_freed_once_it_is_closed()
    {
        (MemoryDisk raw, IDisk disk) = Create();
        using (IDiskFile file = disk.Open("/d/db", OpenMode.ReadWrite))
        using (file.Map(4096))
        {
            Assert.Throws<IOException>(() => raw.Rename("/d/next", "/d/db"));
            disk.Rename("/d/next", "/d/db");
            Assert.Equal((Old, New), (file.Length, VersionOf(disk, OpenMode.Read)));
        }

        Assert.Equal(["db"], disk.List("/d"));
        Assert.Equal(["db"], raw.List("/d"));
    }

    [Fact]
    public void Crash_at_any_step_leaves_the_old_or_the_new_file()
    {
        HashSet<long> seen = [];
        for (int seed = 0; seed < 50 * MaxSteps; seed++)
        {
            (MemoryDisk raw, IDisk disk) = Create();
            disk.Open("/d/db", OpenMode.ReadWrite).Map(4096);
            raw.CrashAtEffect = raw.Effects + 1 + (seed % MaxSteps);
            Record.Exception(() => disk.Rename("/d/next", "/d/db"));
            raw.Crash(new Random(seed));

            long version = VersionOf(disk, OpenMode.Read);
            seen.Add(version);
            Assert.Equal(version == Old ? ["db", "next"] : ["db"], disk.List("/d"));
            Assert.Equal(version, VersionOf(disk, OpenMode.OpenOrCreate));
            disk.Delete("/d/db");
            Assert.False(disk.FileExists("/d/db"));
        }

        Assert.Equal([Old, New], seen.Order());
    }

    [Fact]
    public void Rename_fails_only_if_the_old_file_is_still_in_place()
    {
        for (int step = 1; step <= MaxSteps; step++)
        {
            (MemoryDisk raw, IDisk disk) = Create();
            using IDiskFile open = disk.Open("/d/db", OpenMode.ReadWrite);
            long failing = raw.Effects + step;
            raw.Faults = each => each.IsEffect && raw.Effects >= failing ? DiskFault.InputOutput : DiskFault.None;

            Exception? failure = Record.Exception(() => disk.Rename("/d/next", "/d/db"));

            Assert.Equal(failure is null ? New : Old, VersionOf(disk, OpenMode.Read));
        }
    }

    [Theory]
    [InlineData("/backups/a")]
    [InlineData("backups")]
    public void Directory_on_a_missing_drive_is_an_error(string path) => Assert.Throws<FileNotFoundException>(
        () => DispatchProxy.Create<IDisk, MissingDrive>().CreateDurableDirectory(path));

    private static (MemoryDisk Raw, IDisk Disk) Create()
    {
        var raw = new MemoryDisk { HasWindowsRules = true };
        raw.WriteFile("/d/db", new byte[Old]);
        raw.WriteFile("/d/next", new byte[New]);
        return (raw, new WindowsDisk(raw));
    }

    private static long VersionOf(IDisk disk, OpenMode mode)
    {
        using IDiskFile file = disk.Open("/d/db", mode);
        return file.Length;
    }

    /// <summary>A disk on which no directory exists. It stops a recursion before the stack overflows.</summary>
    public class MissingDrive : DispatchProxy
    {
        private int _calls;

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) =>
            ++_calls < 100 ? false : throw new InvalidOperationException("endless recursion");
    }
}
