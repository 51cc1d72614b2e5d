using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Storage.Tests.Disk;

/// <summary>The disk of Windows and macOS.</summary>
public sealed class PortableDiskTests() : RealDiskTests(PortableDisk.Create())
{
    [Theory]
    [InlineData("log/1", "log/2", "log/2")]
    [InlineData("log", "moved", "moved/1")]
    public void A_locked_file_stays_open_and_locked_when_it_is_renamed(string from, string to, string now)
    {
        using var folder = new TempFolder();
        IDisk disk = PortableDisk.Create();
        disk.CreateDirectory(folder["log"]);
        using IDiskFile file = disk.Open(folder["log/1"], OpenMode.CreateNew);
        Assert.True(file.TryLock(LockKind.OpenFileDescription, exclusive: true));

        disk.Rename(folder[from], folder[to]);
        file.Write("x"u8, 0);

        using IDiskFile other = new PortableDisk().Open(folder[now], OpenMode.ReadWrite);
        Assert.Equal(1, other.Length);
        Assert.False(other.TryLock(LockKind.OpenFileDescription, exclusive: true));
        Assert.Equal([Path.GetFileName(now)], disk.List(Path.GetDirectoryName(folder[now])!));
    }

    [Fact]
    public void A_reader_leaves_no_lock_file_behind()
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["snapshot"], "");

        using (IDiskFile reader = PortableDisk.Create().Open(folder["snapshot"], OpenMode.Read))
        {
            Assert.True(reader.TryLock(LockKind.Flock, exclusive: false));
        }

        Assert.Equal([folder["snapshot"]], Directory.GetFileSystemEntries(folder.Path));
    }

    [Fact]
    public void A_second_reader_keeps_writers_out_after_the_first_has_left()
    {
        using var folder = new TempFolder();
        IDisk disk = PortableDisk.Create();
        using IDiskFile writer = disk.Open(folder["db"], OpenMode.CreateNew);
        using IDiskFile second = disk.Open(folder["db"], OpenMode.Read);

        using (IDiskFile first = disk.Open(folder["db"], OpenMode.Read))
        {
            Assert.True(first.TryLock(LockKind.Flock, exclusive: false));
            Assert.True(second.TryLock(LockKind.Flock, exclusive: false));
        }

        Assert.False(writer.TryLock(LockKind.Flock, exclusive: true));
    }

    [UnixFact]
    public void Only_a_writer_fails_if_the_lock_file_cannot_be_created()
    {
        // A name of the maximum length has the effect of a read-only directory, also for root.
        using var folder = new TempFolder();
        using IDiskFile file = PortableDisk.Create().Open(folder[new string('n', 255)], OpenMode.CreateNew);

        Assert.True(file.TryLock(LockKind.Flock, exclusive: false));
        Assert.ThrowsAny<IOException>(() => file.TryLock(LockKind.Flock, exclusive: true));
    }

    [Fact]
    public void A_file_takes_the_place_of_one_that_is_locked()
    {
        using var folder = new TempFolder();
        IDisk disk = PortableDisk.Create();
        using IDiskFile old = disk.Open(folder["db"], OpenMode.CreateNew);
        using IDiskFile next = disk.Open(folder["db.tmp"], OpenMode.CreateNew);
        Assert.True(old.TryLock(LockKind.Flock, exclusive: true));
        Assert.True(next.TryLock(LockKind.Flock, exclusive: true));

        disk.Rename(folder["db.tmp"], folder["db"]);
        old.Dispose();

        using IDiskFile other = disk.Open(folder["db"], OpenMode.ReadWrite);
        Assert.False(other.TryLock(LockKind.Flock, exclusive: true));
    }
}
