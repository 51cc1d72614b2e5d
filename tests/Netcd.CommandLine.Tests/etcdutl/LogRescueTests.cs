using Netcd.Core.State.V2;
using Netcd.Storage.Disk.Local;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcdutl.Tests;

/// <summary>Directories at which etcd 3.7.1 stops with "unmarshal should never fail": their log holds an announcement of a member of 3.5.</summary>
public sealed class LogRescueTests
{
    private static readonly string[] Three = ["--name", "a", "--initial-advertise-peer-urls", "http://a:1", "--initial-cluster", "a=http://a:1,b=http://b:1,c=http://c:1"];

    [Fact]
    public async Task Migration_to_3_7_puts_a_snapshot_behind_what_it_cannot_read()
    {
        using DataFolder folder = await DataFolder.RestoredAsync();
        ulong entry = Announce(folder);
        Assert.Contains("\"last-such-entry\": " + entry, (await MigrateAsync(folder)).Error, StringComparison.Ordinal);
        Assert.True(NewestMark(folder) >= entry);
        string report = await UtlRun.OutputOfAsync("verify", "--data-dir", folder.Data);
        Assert.Contains($"revision 49, compacted at 46, HashKV {DataFolder.Hash}\nOK\n", report, StringComparison.Ordinal);
        Assert.Contains("storage version 3.7\n", report, StringComparison.Ordinal);

        UtlRun again = await MigrateAsync(folder);
        Assert.Equal((0, "storage version 3.7 is up to date\n"), (again.ExitCode, again.Error));
    }

    [Fact]
    public async Task One_of_several_members_does_not_decide_what_was_committed()
    {
        using var folder = new DataFolder();
        await UtlRun.OutputOfAsync(
            ["snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data, DataFolder.Kept, .. Three]);
        ulong entry = Announce(folder);
        Dictionary<string, string> before = folder.Content();
        UtlRun refused = await MigrateAsync(folder);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains($"etcd 3.7 cannot apply WAL entry {entry}. This member is one of 3 voters and does not know whether that entry was committed", refused.Error, StringComparison.Ordinal);
        Assert.Equal(before, folder.Content());

        UtlRun vouched = await MigrateAsync(folder, "--assume-committed");
        Assert.True(vouched.ExitCode == 0, vouched.Error);
        Assert.Equal(entry, NewestMark(folder));
        Assert.Contains($"HashKV {DataFolder.Hash}\nOK\n", await UtlRun.OutputOfAsync("verify", "--data-dir", folder.Data), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_releases_read_such_a_log()
    {
        using DataFolder folder = await DataFolder.RestoredAsync();
        Announce(folder);
        ulong mark = NewestMark(folder);
        Assert.Equal(0, (await UtlRun.OfAsync("migrate", "--data-dir", folder.Data, "--target-version", "3.6")).ExitCode);
        Assert.Equal(mark, NewestMark(folder));
    }

    private static Task<UtlRun> MigrateAsync(DataFolder folder, params string[] flags) => UtlRun.OfAsync(["migrate", "--data-dir", folder.Data, "--target-version", "3.7", .. flags]);

    /// <summary>Appends the cluster version in the form of the v2 API, and says of nothing new that it was committed.</summary>
    private static ulong Announce(DataFolder folder)
    {
        WalSnapshotMark mark = WalReader.ValidSnapshotMarks(new LocalDisk(), folder["data/member/wal"], NullLog.Instance)[^1];
        using WriteAheadLog log = WriteAheadLog.Open(new LocalDisk(), folder["data/member/wal"], mark, new WalOptions { Clock = TimeProvider.System }, NullLog.Instance, out WalContent content);
        byte[] request = V2RequestCodec.Encode(new V2Request { Id = 1, Method = V2Request.Put, Path = "/0/version", Value = "3.5.0" });
        log.Append(0, content.State.Term, content.LastIndex + 1, request);
        log.Flush(sync: true);
        return content.LastIndex + 1;
    }

    private static ulong NewestMark(DataFolder folder) => WalReader.ValidSnapshotMarks(new LocalDisk(), folder["data/member/wal"], NullLog.Instance)[^1].Index;
}
