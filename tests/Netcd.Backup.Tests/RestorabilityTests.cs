using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Tests;

/// <summary>What was recorded can be restored after restarts, stops, bulk loads and mistakes.</summary>
public sealed class RestorabilityTests
{
    private const string Database = "/data/member/snap/db";

    private readonly MemoryDisk _disk = new();
    private readonly MemoryDisk _restored = new();
    private readonly FolderStore _store;
    private readonly RecordedMember _member;

    public RestorabilityTests()
    {
        _store = new FolderStore(_disk, "/b");
        _member = new RecordedMember(_store);
        _member.Record(new BackupSchedule { MaxBacklogBytes = 4 << 20 });
    }

    [Fact]
    public void Writes_after_the_restart_of_a_damaged_member_are_restored()
    {
        for (int i = 0; i < 30; i++)
        {
            _member.Put($"cold{i}-{new string('0', 1000)}");
        }

        _member.StopRecording();
        _member.Put("between the timelines");
        uint hash = _member.Machine.Member!.Store.HashKv(32).Hash;
        _member.Machine.MustHeal = true;
        _member.Machine.Restart(TimeSpan.FromSeconds(1), _ => Flip("cold10-"u8));
        _member.Until(() => _member.Machine is { Incarnation: 2, IsServing: true });
        _member.Record(new BackupSchedule(), waits: false);
        _member.Pass(1);
        _member.Put("later");
        _member.Pass(10);

        Assert.Equal(33, Restore(new RestoreTarget()));
        Assert.Equal(hash, HistoryHash.Read(_restored, "/db", 32, NullLog.Instance).Hash);
        Assert.True(_member.Log.Has("was rebuilt"));
        Assert.DoesNotContain(_member.Machine.Disk.List("/data/member/snap"), static name => name.Contains("tmp"));
    }

    [Fact]
    public void The_moment_before_the_last_write_of_a_stopped_server_is_restored()
    {
        _member.Put("good");
        _member.Pass(1);
        DateTimeOffset moment = _member.Machine.Process!.Clock.GetUtcNow();
        _member.Pass(1);
        _member.Put("bad");
        _member.StopRecording();

        Assert.Equal(2, Restore(new RestoreTarget(moment)));
    }

    [Fact]
    public void Two_servers_with_the_same_IDs_are_not_mixed_up()
    {
        var other = new RecordedMember(_store);
        other.Record(new BackupSchedule());
        _member.Save("one");
        other.Save("two");
        _member.Pass(31);

        Assert.Contains("--timeline", Assert.Throws<OfflineException>(() => Restore(new())).Message);
        Assert.Contains("--timeline", Assert.Throws<OfflineException>(() => Restore(new(Revision: 2))).Message);
        Assert.True(_member.Log.Has("another server with the same IDs"));
    }

    [Theory]
    [InlineData(600_000, false)]
    [InlineData(1_000_000, true)]
    public void Changes_are_not_compressed_while_the_backup_is_behind(int bytes, bool isBehind)
    {
        _member.Put(ByteString.CopyFrom(new byte[bytes]));
        _member.Put(ByteString.CopyFrom(new byte[bytes]));
        _member.Until(() => _member.IsUpToDate);

        Chain chain = Assert.Single(_member.Chains);
        int stored = chain.Segments.Sum(segment => _disk.ReadFile("/b/" + chain.Timeline.PathOf(segment.Name)).Length);
        Assert.Equal((isBehind, 3), (stored > bytes, Restore(new RestoreTarget())));
    }

    private long Restore(RestoreTarget target)
    {
        var archive = new BackupArchive(_store, BackupKey.None);
        Chain chain = target.ChooseFrom(BackupCatalog.Read(_store), archive);
        return new ChainReplay(archive, _restored).WriteTo("/db", chain, target).Revision;
    }

    private void Flip(ReadOnlySpan<byte> mark)
    {
        byte[] file = _member.Machine.Disk.ReadFile(Database);
        for (int at = 0; file.AsSpan(at).IndexOf(mark) is >= 0 and var next; at += next + 1)
        {
            _member.Machine.Disk.Corrupt(Database, at + next);
        }
    }
}
