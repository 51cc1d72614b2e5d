using Netcd.Backup.Stores;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

public sealed class BackupLocationTests
{
    [Theory]
    [InlineData("s3:/bucket", "write s3://")]
    [InlineData("S3//bucket", "write s3://")]
    [InlineData("user@host:/path", "another machine")]
    [InlineData("host:path", "another machine")]
    [InlineData("~/backups", "full path")]
    [InlineData("$HOME/backups", "full path")]
    public void A_mistyped_location_does_not_become_a_local_directory(string location, string advice)
    {
        Assert.Contains(advice, Assert.Throws<IOException>(() => Open(location)).Message);
        Assert.IsType<FolderStore>(Open("./" + location));
    }

    [Theory]
    [InlineData("C:/backups")]
    [InlineData("backup-10:30")]
    [InlineData("s3/backups")]
    public void An_ordinary_directory_is_accepted(string location) => Assert.IsType<FolderStore>(Open(location));

    [Fact]
    public void A_mistyped_directory_of_an_earlier_release_still_opens()
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("host:path");

        Assert.IsType<FolderStore>(BackupLocation.Open("host:path", static _ => null, disk, TimeProvider.System));
    }

    private static IBackupStore Open(string location) =>
        BackupLocation.Open(location, static _ => null, new MemoryDisk(), TimeProvider.System);
}
