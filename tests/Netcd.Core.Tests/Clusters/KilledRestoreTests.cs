using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Kills a restore before each of its changes to the disk.</summary>
public sealed class KilledRestoreTests
{
    private readonly TestCluster _cluster = new TestCluster(1, 1).Start();
    private readonly byte[] _database;

    public KilledRestoreTests()
    {
        _cluster.Do(() => Member.PutAsync("key", "value"));
        Member.Stop();
        _database = Member.Disk.ReadFile("/data/member/snap/db");
    }

    private TestMember Member => _cluster.Members[0];

    [Theory]
    [InlineData(null, false)]
    [InlineData("/wal", false)]
    [InlineData("/wal", true)]
    [InlineData("/data/wal", false)]
    public void The_start_is_refused_and_the_repetition_works(string? wal, bool walExists)
    {
        Member.Options = Member.Options with { WalDirectory = wal };
        int refusals = 0;
        for (int effects = 1; !TryRestore(NewDisk(walExists ? wal : null), effects); effects++)
        {
            // A restore that has created nothing but an empty directory has left no evidence.
            if (Member.Disk.List("/data").Count > 0 && !Member.Disk.DirectoryExists("/data/member"))
            {
                Member.Start();
                _cluster.Run(() => Member.StartError is not null || Member.IsAnnounced);
                Assert.Contains("restore", Member.StartError?.Message);
                Member.Kill();
                refusals++;
            }

            if (!Member.Disk.DirectoryExists("/data/member"))
            {
                Restore();
            }

            _cluster.Start();
            Assert.Equal("value", Member.Local("key"));
            Member.Kill();
        }

        Assert.InRange(refusals, 10, int.MaxValue);
    }

    [Theory]
    [InlineData("/data/member.unfinished", "/data/member.unfinished/db")]
    [InlineData("/data", "/data/member.unfinished.busy")]
    public void No_member_bootstraps_beside_an_unfinished_copy(string directory, string file)
    {
        NewDisk(directory).WriteFile(file, []);

        Member.Start();
        _cluster.Run(() => Member.StartError is not null || Member.IsAnnounced);

        Assert.Contains("has not finished", Member.StartError?.Message);
    }

    [Fact]
    public void The_WAL_of_a_finished_restore_is_not_taken_for_a_leftover()
    {
        Member.Options = Member.Options with { WalDirectory = "/wal" };
        NewDisk(null);
        Restore();
        Member.Disk.CreateDirectory("/other/member.restoring");
        Member.Options = Member.Options with { DataDirectory = "/other" };

        Assert.Equal("wal-dir \"/wal\" exists", Assert.Throws<OfflineException>(Restore).Message);
    }

    private MemoryDisk NewDisk(string? wal)
    {
        Member.Disk = new MemoryDisk();
        Member.Disk.WriteFile("/snapshot", _database);
        if (wal is not null)
        {
            Member.Disk.CreateDirectory(wal);
        }

        return Member.Disk;
    }

    private bool TryRestore(MemoryDisk disk, int effects)
    {
        disk.CrashAtEffect = disk.Effects + effects;
        Exception? failure = Record.Exception(Restore);
        bool wasKilled = disk.IsOff;
        Assert.True(wasKilled || failure is null, failure?.ToString());
        disk.CrashAtEffect = long.MaxValue;
        disk.Kill();
        return !wasKilled;
    }

    private void Restore()
    {
        var options = new SnapshotRestoreOptions
        {
            SnapshotPath = "/snapshot",
            SkipHashCheck = true,
            Name = Member.Options.Name,
            DataDirectory = Member.Options.DataDirectory,
            WalDirectory = Member.Options.WalDirectory ?? "",
            InitialCluster = _cluster.InitialCluster,
            PeerUrls = Member.Url,
        };
        new SnapshotRestore(options, Member.Disk, _cluster.Clock, NullLog.Instance).Run();
    }
}
