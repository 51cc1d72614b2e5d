using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Runs;
using Netcd.Simulation.World;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

/// <summary>A simulated member backs up, and whatever goes wrong is told.</summary>
public sealed class RecorderTests
{
    private readonly SimSchedule _time = new(1);
    private readonly RecordingLog _log = new();
    private readonly SimCluster _cluster;
    private readonly FolderStore _store;
    private readonly BackupRecorder _recorder;

    public RecorderTests()
    {
        _cluster = new SimCluster(_time, new ClusterSettings(), new Trace(_time, null));
        _store = new FolderStore(_cluster.BackupDisk, "/b");
        _cluster.StartAll();
        Until(_cluster.AllHaveVotes);
        var schedule = new BackupSchedule { MaxBacklogBytes = 10_000, ProofInterval = TimeSpan.Zero };
        _recorder = SimRecorder.Of(Machine, new BackupArchive(_store, BackupKey.None), schedule, _log);
        Machine.Process!.After(TimeSpan.Zero, _recorder.Start);
        Until(IsUpToDate);
    }

    private SimMachine Machine => _cluster.Machines[0];

    [Fact]
    public void A_write_is_in_the_store_after_one_interval()
    {
        Put(10);
        _time.Run(() => Chain.AllIn(_store)[0].LastRevision == 2, TimeSpan.FromSeconds(5.1));
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(20_000, 2)]
    public void A_full_store_is_an_alarm_and_a_gap_only_when_memory_runs_out(int bytes, int timelines)
    {
        _cluster.BackupDisk.Capacity = 0;
        Put(10);
        Until(() => _recorder.Status.IsFailing);
        Put(bytes);
        Assert.True(_log.Has("no space left"), _log.ToString());
        Assert.Equal(1, _recorder.Status.Revision);

        _cluster.BackupDisk.Capacity = long.MaxValue;
        Until(IsUpToDate);
        Assert.Equal((timelines, timelines > 1), (TimelineId.AllIn(_store).Length, _log.Has("has a gap")));
    }

    [Fact]
    public void A_member_without_its_cluster_does_not_claim_that_time()
    {
        SimMachine[] others = [.. _cluster.Machines.Skip(1)];
        Array.ForEach(others, static other => other.Kill(losePower: false));
        Until(() => _recorder.Status.IsFailing);
        DateTimeOffset alone = Machine.Process!.Clock.GetUtcNow();
        Array.ForEach(others, static other => other.Start());
        Until(IsUpToDate);
        Put(10);
        Until(IsUpToDate);

        Chain chain = Assert.Single(Chain.AllIn(_store));
        Assert.True(chain.End > alone && _log.Has("no contact with the cluster"), _log.ToString());
        Assert.DoesNotContain(chain.Periods(), period => period.From <= alone && alone <= period.To);
    }

    [Fact]
    public void A_jump_of_the_clock_begins_a_timeline()
    {
        Machine.Process!.CalendarOffset = TimeSpan.FromHours(-1);
        Until(() => Chain.AllIn(_store).Length == 2);
        Assert.True(_log.Has("jumped by -3600 seconds"), _log.ToString());
    }

    [Fact]
    public void A_store_that_somebody_has_emptied_gets_a_new_copy()
    {
        _cluster.BackupDisk.DeleteDirectory("/b");
        Until(() => Chain.AllIn(_store).Length == 1);
        Assert.True(_log.Has("vanished"), _log.ToString());
    }

    [Fact]
    public void Only_a_missing_key_keeps_a_member_from_recording_beside_other_backups()
    {
        _cluster.BackupDisk.WriteFile("/key", "0123456789abcdefghijklmnopqrstuvwxyz"u8);
        Start(_cluster.Machines[1], BackupKey.Read(_cluster.BackupDisk, "/key"));
        Until(() => Chain.AllIn(_store).Length == 2);
        Start(_cluster.Machines[2], BackupKey.None);
        Until(() => _log.Has("are encrypted, but no key file is set"));
        Assert.Equal(2, TimelineId.AllIn(_store).Length);

        void Start(SimMachine machine, BackupKey key) =>
            machine.Process!.After(TimeSpan.Zero, SimRecorder.Of(machine, new(_store, key), new(), _log).Start);
    }

    [Fact]
    public void An_orderly_stop_loses_nothing()
    {
        Put(10);
        Task? stopping = null;
        Machine.Process!.After(TimeSpan.Zero, () => stopping = _recorder.StopAsync());
        _time.Run(() => stopping is { IsCompleted: true }, TimeSpan.FromSeconds(0.1));
        Assert.Equal(2, Assert.Single(Chain.AllIn(_store)).LastRevision);
        Assert.False(_log.Has("Error"), _log.ToString());
    }

    private bool IsUpToDate() => !_recorder.Status.IsFailing && _recorder.Status.Revision == _cluster.Truth.Newest;

    private void Until(Func<bool> condition) => _time.Run(condition, TimeSpan.FromMinutes(2));

    private void Put(int bytes)
    {
        long before = _cluster.Truth.Newest;
        byte[] request = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFrom(new byte[bytes]) }.ToByteArray();
        Machine.Process!.After(TimeSpan.Zero, () => _ = Machine.Member!.Kv.PutAsync(default, new(request), default));
        Until(() => Machine.Member!.Store.CurrentRevision > before);
    }
}
