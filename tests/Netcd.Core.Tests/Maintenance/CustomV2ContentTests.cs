using Netcd.Core.Host.Offline;
using Netcd.Core.State.V2;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Maintenance;

public sealed class CustomV2ContentTests
{
    [Theory]
    [InlineData(V2Request.Put, "/0/version", false)]
    [InlineData(V2Request.Put, "/0/members/a1/attributes", false)]
    [InlineData(V2Request.Put, "/1/key", true)]
    [InlineData(V2Request.Sync, "", true)]
    public void Requests_in_the_log_count_unless_members_write_them_about_themselves(string method, string path, bool counts)
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data/member/snap");
        using (WriteAheadLog wal = WriteAheadLog.Create(disk, "/data/member/wal", new(1, 2), new WalOptions { Clock = new ManualTimeProvider() }, NullLog.Instance))
        {
            wal.Append(0, 1, 1, []);
            wal.Append(0, 1, 2, V2RequestCodec.Encode(new V2Request { Id = 1, Method = method, Path = path, Value = "3.5.0" }));
            wal.AppendState(new WalHardState(1, 1, 2));
            wal.Flush(sync: true);
        }

        Assert.Equal(counts, CustomV2Content.Exists(disk, "/data", "", NullLog.Instance));
    }

    [Theory]
    [InlineData("/2/users", false)]
    [InlineData("/2/users/alice", true)]
    public void Empty_directories_of_the_auth_API_do_not_count(string path, bool counts)
    {
        var disk = new MemoryDisk();
        var clock = new ManualTimeProvider();
        var store = new V2Store();
        store.Create(path, directory: true, "", default, now: 0);
        disk.CreateDirectory("/data/member/snap");
        new SnapshotDirectory(disk, "/data/member/snap", clock, NullLog.Instance)
            .Save(new(1, 1, new byte[] { 8, 1 }, store.Save()));
        var options = new WalOptions { Clock = clock };
        using (WriteAheadLog wal = WriteAheadLog.Create(disk, "/data/member/wal", new(1, 2), options, NullLog.Instance))
        {
            wal.Append(0, 1, 1, []);
            wal.AppendState(new WalHardState(1, 1, 1));
            wal.Flush(sync: true);
            wal.SaveSnapshot(new WalSnapshotMark(1, 1, new byte[] { 8, 1 }));
        }

        Assert.Equal(counts, CustomV2Content.Exists(disk, "/data", "", NullLog.Instance));
    }
}
