using System.Diagnostics;
using System.Security.Cryptography;
using Netcd.CommandLine.Offline;
using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Etcdutl.Tests;

public sealed class SnapshotTests
{
    [Fact]
    public async Task Status_tells_what_etcdutl_of_etcd_tells()
    {
        using var folder = new DataFolder();
        Assert.Equal("5cba4c4b, 49, 44, 74 kB\n", await UtlRun.OutputOfAsync("snapshot", "status", folder.Snapshot));
        Assert.Equal("{\"hash\":1555713099,\"revision\":49,\"totalKey\":44,\"totalSize\":73728}\n", await UtlRun.OutputOfAsync("snapshot", "status", folder.Snapshot, "-w", "json"));
    }

    /// <summary>As etcdutl 3.6.14 and 3.7.1 have it for their files and, where they are asked for, for those of 3.5.</summary>
    [Theory]
    [InlineData("b0c34175, 49, 25, 74 kB, 3.6.0\n", "s36")]
    [InlineData("1c760618, 49, 25, 74 kB, 3.7.0\n", "s37")]
    [InlineData("5cba4c4b, 49, 25, 74 kB, \n", "s35", "--emulated-version=3.6")]
    [InlineData("{\"hash\":477496856,\"revision\":49,\"totalKey\":25,\"totalSize\":73728,\"version\":\"3.7.0\"}\n", "s37", "-w", "json")]
    [InlineData("\"Hash\" : 2965586293\n\"Revision\" : 49\n\"Keys\" : 25\n\"Size\" : 73728\n\"Version\" : 3.6.0\n", "s36", "-w", "fields")]
    public async Task Status_follows_the_release_of_the_file(string expected, string line, params string[] flags)
    {
        using var folder = new DataFolder(line);
        Assert.Equal(expected, await UtlRun.OutputOfAsync(["snapshot", "status", folder.Snapshot, .. flags]));
    }

    [Fact]
    public async Task Tables_of_3_6_are_made_of_ascii()
    {
        using var old = new DataFolder("s36");
        Assert.Equal(
            """
            +----------+----------+------------+------------+---------+
            |   HASH   | REVISION | TOTAL KEYS | TOTAL SIZE | VERSION |
            +----------+----------+------------+------------+---------+
            | b0c34175 |       49 |         25 |      74 kB |   3.6.0 |
            +----------+----------+------------+------------+---------+

            """.ReplaceLineEndings("\n"),
            await UtlRun.OutputOfAsync("snapshot", "status", old.Snapshot, "-w", "table"));
        using var current = new DataFolder("s37");
        Assert.StartsWith("┌──────────┬", await UtlRun.OutputOfAsync("snapshot", "status", current.Snapshot, "-w", "table"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_hash_is_that_of_the_server_that_was_copied()
    {
        using DataFolder folder = await DataFolder.RestoredAsync();
        Assert.Equal($"{DataFolder.Hash}, 49, 46\n", await UtlRun.OutputOfAsync("hashkv", folder.Snapshot));
        Assert.Equal($"{{\"hash\":{DataFolder.Hash},\"hashRevision\":49,\"compactRevision\":46}}\n", await UtlRun.OutputOfAsync("hashkv", folder.Database, "-w", "json"));
        Assert.Contains("required revision is a future revision", await UtlRun.FailureOfAsync(1, "hashkv", folder.Database, "--rev", "50"), StringComparison.Ordinal);
        Assert.Contains("required revision has been compacted", await UtlRun.FailureOfAsync(1, "hashkv", folder.Database, "--rev", "45"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_makes_the_files_of_a_member()
    {
        using DataFolder folder = await DataFolder.RestoredAsync();
        Assert.Equal(
            [
                "member", "member/page-checksums", "member/snap", "member/snap/0000000000000001-0000000000000001.snap",
                "member/snap/db", "member/wal", "member/wal/0000000000000000-0000000000000000.wal",
            ],
            folder.Below("data"));
        Assert.EndsWith("OK\n", await UtlRun.OutputOfAsync("verify", "--data-dir", folder.Data), StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task A_restore_into_an_empty_folder_keeps_it_for_it_may_be_a_mount()
    {
        using var folder = new DataFolder();
        Directory.CreateDirectory(folder.Data);
        string identity = await IdentityOfAsync(folder.Data);
        await UtlRun.OutputOfAsync("snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data, DataFolder.Kept);
        Assert.Equal(identity, await IdentityOfAsync(folder.Data));
    }

    [Fact]
    public async Task A_restore_of_a_damaged_file_leaves_nothing_behind()
    {
        using var folder = new DataFolder();
        byte[] content = File.ReadAllBytes(folder.Snapshot);
        content[5000] ^= 1;
        File.WriteAllBytes(folder.Snapshot, content);
        Dictionary<string, string> before = folder.Content();
        Assert.Contains("expected sha256 [", await UtlRun.FailureOfAsync(1, "snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data), StringComparison.Ordinal);
        Assert.Equal(before, folder.Content());

        File.WriteAllBytes(folder.Snapshot, content[..9000]);
        before = folder.Content();
        string error = await UtlRun.FailureOfAsync(1, "snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data, "--skip-hash-check");
        Assert.Contains($"\nError: {folder.Snapshot} is truncated", error, StringComparison.Ordinal);
        Assert.Equal(before, folder.Content());
    }

    [Fact]
    public async Task A_value_that_changes_after_the_restore_is_noticed()
    {
        using DataFolder folder = await DataFolder.RestoredAsync();
        byte[] content = File.ReadAllBytes(folder.Database);
        content.AsSpan().Replace((byte)'/', (byte)'0');
        File.ReadAllBytes(folder.Database).AsSpan(0, 8192).CopyTo(content);
        File.WriteAllBytes(folder.Database, content);

        UtlRun verify = await UtlRun.OfAsync("verify", "--data-dir", folder.Data);

        Assert.Equal(1, verify.ExitCode);
        Assert.Contains("does not match its checksum", verify.Output + verify.Error);
    }

    [Fact]
    public async Task Every_part_of_a_large_snapshot_is_copied_and_verified()
    {
        using var folder = new DataFolder();
        byte[] padding = new byte[13 << 20];
        new Random(1).NextBytes(padding);
        byte[] image = [.. File.ReadAllBytes(folder.Snapshot)[..^32], .. padding];
        byte[] content = [.. image, .. SHA256.HashData(image)];
        File.WriteAllBytes(folder.Snapshot, content);
        string[] status = ["snapshot", "status", folder.Snapshot];
        string[] restore = ["snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data, DataFolder.Kept];

        await UtlRun.OutputOfAsync(status);
        var copy = new SnapshotCopy(new LocalDisk(), folder.Snapshot, skipHashCheck: false)
        {
            World = new ToolWorld(new LocalDisk()),
        };
        copy.WriteTo(folder["copy"], null);
        Assert.True(File.ReadAllBytes(folder["copy"]).AsSpan().SequenceEqual(image));

        content[9 << 20] ^= 1;
        File.WriteAllBytes(folder.Snapshot, content);
        Assert.Contains("expected sha256 [", (await UtlRun.OfAsync(status)).Error);
        Assert.Contains("expected sha256 [", await UtlRun.FailureOfAsync(1, restore));
    }

    [Fact]
    public async Task A_restore_refuses_an_empty_file()
    {
        using var folder = new DataFolder();
        File.WriteAllBytes(folder.Snapshot, []);
        Assert.Contains("is not a snapshot", await UtlRun.FailureOfAsync(1, "snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data, "--skip-hash-check"), StringComparison.Ordinal);
        Assert.False(Directory.Exists(folder.Data));
    }

    [Fact]
    public async Task A_restore_never_touches_what_is_there()
    {
        using DataFolder folder = await DataFolder.RestoredAsync();
        Dictionary<string, string> before = folder.Content();
        Assert.Equal(
            $"Error: data-dir \"{folder.Data}\" not empty or could not be read\n",
            await UtlRun.FailureOfAsync(1, "snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data));
        Directory.CreateDirectory(folder["wal/other"]);
        Assert.Equal(
            $"Error: wal-dir \"{folder["wal"]}\" exists\n",
            await UtlRun.FailureOfAsync(1, "snapshot", "restore", folder.Snapshot, "--data-dir", folder["other"], "--wal-dir", folder["wal"]));
        Directory.Delete(folder["wal"], recursive: true);
        Assert.Equal(before, folder.Content());
    }

    [Fact]
    public async Task A_restore_is_refused_while_another_one_builds_the_same_directory()
    {
        using DataFolder folder = await DataFolder.RestoredAsync();
        var options = new SnapshotRestoreOptions { SnapshotPath = folder.Snapshot, DataDirectory = folder["new"] };
        var restore = new SnapshotRestore(options, new LocalDisk(), TimeProvider.System, NullLog.Instance);
        Exception? second = null;

        restore.Run((_, _) => second ??= Record.Exception(() => restore.Run()));

        Assert.Contains("another command is writing", second?.Message);
        Assert.Equal([Path.Join(folder["new"], "member")], Directory.GetFileSystemEntries(folder["new"]));
    }

    [Fact]
    public async Task A_restore_raises_the_revision_and_marks_what_was_before_as_compacted()
    {
        using var folder = new DataFolder();
        await UtlRun.OutputOfAsync("snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data, "--bump-revision", "1000", "--mark-compacted", "--wal-dir", folder["wal"]);
        Assert.EndsWith(", 1049, 1049\n", await UtlRun.OutputOfAsync("hashkv", folder.Database), StringComparison.Ordinal);
        Assert.Contains("OK", await UtlRun.OutputOfAsync("verify", "--data-dir", folder.Data, "--wal-dir", folder["wal"]), StringComparison.Ordinal);
    }

    private static async Task<string> IdentityOfAsync(string path)
    {
        using Process stat = Process.Start(new ProcessStartInfo("stat", ["-c", "%i", path]) { RedirectStandardOutput = true })!;
        string inode = await stat.StandardOutput.ReadToEndAsync();
        await stat.WaitForExitAsync();
        return inode;
    }
}
