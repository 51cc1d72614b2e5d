using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcdutl.Tests;

/// <summary>Tests the commands that create a member directory and a separate WAL directory.</summary>
public sealed class SeparateWalTests
{
    public static TheoryData<string, bool> Cases => new()
    {
        { "restore", false }, { "restore", true }, { "backup", false }, { "backup", true },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task A_failure_in_the_last_step_leaves_no_WAL(string command, bool walExists)
    {
        using DataFolder folder = await PrepareAsync(walExists);

        Assert.ThrowsAny<IOException>(
            () => Run(command, folder, "new", "wal", () => Directory.CreateDirectory(folder["new/member/other"])));

        Assert.Equal(["member", "member/other"], folder.Below("new"));
        Assert.Equal(walExists, Directory.Exists(folder["wal"]));
        Directory.Delete(folder["new"], recursive: true);
        Run(command, folder, "new", "wal");
        await VerifyAsync(folder, "new", "wal");
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task A_command_does_not_replace_the_WAL_that_another_wrote_meanwhile(string command, bool walExists)
    {
        using DataFolder folder = await PrepareAsync(walExists);
        var other = new Lazy<string[]>(() =>
        {
            Run(command, folder, "other", "wal");
            return folder.Below("wal");
        });

        var refusal = Assert.Throws<OfflineException>(() => Run(command, folder, "new", "wal", () => _ = other.Value));

        Assert.Equal($"wal-dir \"{folder["wal"]}\" exists", refusal.Message);
        Assert.Equal(other.Value, folder.Below("wal"));
        Assert.False(Directory.Exists(folder["new/member"]));
        await VerifyAsync(folder, "other", "wal");
    }

    [Theory]
    [InlineData("restore", "new/member/wal")]
    [InlineData("restore", "new/./member/log/")]
    [InlineData("restore", "new/wal")]
    [InlineData("restore", "new/member-wal")]
    [InlineData("restore", "volume/etcd/wal")]
    [InlineData("restore", "ne")]
    [InlineData("backup", "new/member/wal")]
    [InlineData("backup", "new/wal")]
    public async Task The_WAL_directory_can_be_inside_or_outside_the_new_directory(string command, string wal)
    {
        using DataFolder folder = await PrepareAsync(walExists: false);

        Run(command, folder, "new", wal);

        await VerifyAsync(folder, "new", wal);
        Assert.DoesNotContain(folder.Below(""), static name => name.EndsWith(".busy", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("restore", "new", "new")]
    [InlineData("restore", "new/", "./new")]
    [InlineData("restore", "volume/etcd/new", "volume")]
    [InlineData("backup", "new", "new/")]
    [InlineData("backup", "volume/new", "volume")]
    public async Task A_WAL_directory_around_the_new_directory_is_refused(string command, string data, string wal)
    {
        using DataFolder folder = await PrepareAsync(walExists: false);
        string[] before = folder.Below("");

        var refusal = Assert.Throws<OfflineException>(() => Run(command, folder, data, wal));

        Assert.Contains("must not be or contain the new data directory", refusal.Message);
        Assert.Equal(before, folder.Below(""));
    }

    private static async Task<DataFolder> PrepareAsync(bool walExists)
    {
        DataFolder folder = await DataFolder.RestoredAsync();
        if (walExists)
        {
            Directory.CreateDirectory(folder["wal"]);
        }

        return folder;
    }

    private static void Run(string command, DataFolder folder, string data, string wal, Action? meanwhile = null)
    {
        if (command == "restore")
        {
            var options = new SnapshotRestoreOptions
            {
                SnapshotPath = folder.Snapshot,
                DataDirectory = folder[data],
                WalDirectory = folder[wal],
                BumpRevision = 0,
            };
            new SnapshotRestore(options, new LocalDisk(), TimeProvider.System, NullLog.Instance).Run(Progress);
        }
        else
        {
            var options = new BackupOptions
            {
                DataDirectory = folder.Data,
                BackupDirectory = folder[data],
                BackupWalDirectory = folder[wal],
            };
            new DataDirectoryBackup(options, new LocalDisk(), TimeProvider.System, NullLog.Instance).Run(Progress);
        }

        void Progress(long done, long total) => meanwhile?.Invoke();
    }

    private static async Task VerifyAsync(DataFolder folder, string data, string wal) => Assert.EndsWith(
        $"HashKV {DataFolder.Hash}\nOK\n",
        await UtlRun.OutputOfAsync("verify", "--data-dir", folder[data], "--wal-dir", folder[wal]));
}
