using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.MvccTests;

/// <summary>A start from the saved key index gives what a start from the records alone gives.</summary>
public class CheckpointTests
{
    private const string File = "/data/member/key-index";
    private const string Loaded = "loaded key index";

    private static readonly MvccOptions Options = new() { CheckpointPath = File, CheckpointChanges = 300, CheckpointPause = TimeSpan.FromSeconds(1) };

    [Theory]
    [InlineData(1, 20)]
    [InlineData(2, 500)]
    [InlineData(3, 20_000)]
    public void Writes_and_compactions_go_on_while_it_is_saved(int seed, int keys)
    {
        var random = new Random(seed);
        using var fixture = new StoreFixture(options: Options, sliceBytes: 200);
        for (int round = 0; round < 5; round++)
        {
            Change(fixture, random, keys, 1500);
            fixture.Compact(fixture.Revision - random.Next(600));
            Change(fixture, random, keys, 10);
            while (fixture.World.Step())
            {
                Change(fixture, random, keys, 3);
            }

            fixture.Pass(round % 2 * 1100);
            fixture.Restart();
            AssertAsRebuilt(fixture);
        }

        Assert.True(fixture.Log.Has(Loaded));
    }

    [Fact]
    public void The_power_may_fail_at_any_step_of_saving()
    {
        bool isDone = false;
        for (int effect = 0; !isDone; effect++)
        {
            using StoreFixture fixture = Saved();
            Change(fixture, new Random(1), 200, 500);
            fixture.Disk.CrashAtEffect = fixture.Disk.Effects + effect;
            Exception? failure = Record.Exception(() => fixture.Pass(1100));
            isDone = !fixture.Disk.IsOff;
            Assert.True(failure is null || !isDone);
            fixture.Disk.CrashAtEffect = long.MaxValue;
            fixture.Kill(effect);
            AssertAsRebuilt(fixture);
            Assert.True(!isDone || fixture.Log.Has($"{Loaded} path={File} revision={fixture.Revision}"));
        }
    }

    [Fact]
    public void A_damaged_or_cut_file_is_not_used()
    {
        using StoreFixture fixture = Saved();
        byte[] whole = fixture.Disk.ReadFile(File);
        for (int at = 0; at < whole.Length; at += 1 + (at / 4))
        {
            fixture.Disk.WriteFile(File, whole);
            fixture.Disk.Corrupt(File, at);
            fixture.Restart();
            fixture.Disk.WriteFile(File, whole.AsSpan(0, at));
            fixture.Restart();
        }

        Assert.False(fixture.Log.Has(Loaded));
        fixture.Disk.WriteFile(File, whole);
        fixture.Restart();
        Assert.True(fixture.Log.Has(Loaded));
    }

    [Fact]
    public void A_file_of_many_blocks_is_loaded_whole_or_not_at_all()
    {
        using var fixture = new StoreFixture(options: Options, sliceBytes: 200);
        Change(fixture, new Random(1), 5000, 5000);
        fixture.Pass(1100);
        byte[] whole = fixture.Disk.ReadFile(File);
        IndexCheckpoint loaded = IndexCheckpoint.Read(fixture.World, File, bytesPerThread: 1);
        Assert.Equal(
            (fixture.Store.LiveKeys, fixture.Store.AppliedFingerprint, fixture.Store.Index.HistoryCount),
            (loaded.Index.LiveKeys, loaded.Index.Fingerprint, loaded.Index.HistoryCount));

        // A cut between two blocks leaves every checksum valid.
        fixture.Disk.WriteFile(File, whole.AsSpan(0, 8 + BitConverter.ToInt32(whole)));
        fixture.Restart();
        Assert.False(fixture.Log.Has(Loaded));

        fixture.Disk.WriteFile(File, whole);
        fixture.Restart();
        Assert.True(fixture.Log.Has(Loaded));
        AssertAsRebuilt(fixture);
    }

    [Fact]
    public void A_key_whose_deletion_was_compacted_away_does_not_come_back()
    {
        using StoreFixture fixture = Saved();
        fixture.Delete("a", "z");
        fixture.Put("left", "1");
        fixture.Compact(fixture.Revision);
        fixture.Pass(500);
        fixture.Restart();
        Assert.True(fixture.Log.Has("a compaction has removed later changes"));
        Assert.Equal(1, fixture.Store.LiveKeys);
    }

    [Fact]
    public void It_is_saved_again_after_such_a_compaction_and_outlasts_a_defragmentation()
    {
        using StoreFixture fixture = Saved();
        fixture.Put("last", "1");
        fixture.Compact(fixture.Revision);
        fixture.Pass(1100);
        Task defragmented = fixture.Backend.DefragmentAsync();
        fixture.World.Settle();
        Assert.True(defragmented.IsCompletedSuccessfully);
        fixture.Kill(1);
        Assert.True(fixture.Log.Has(Loaded));
        AssertAsRebuilt(fixture);
    }

    [Fact]
    public void It_is_not_used_after_a_commit_by_another_program()
    {
        using StoreFixture fixture = Saved();
        fixture.Backend.Stop();
        using (var database = BoltDatabase.Open(fixture.Disk, StoreFixture.Path, new BoltOptions { GrowthStep = 0 }, NullLog.Instance))
        {
            using WriteTransaction write = database.BeginWrite();
            write.DeleteBucket("key"u8);
            write.Commit();
        }

        fixture.Restart();
        Assert.Equal(0, fixture.Store.LiveKeys);
        Assert.False(fixture.Disk.FileExists(File));
    }

    [Fact]
    public void A_failure_to_save_it_leaves_nothing_and_stops_nothing()
    {
        using var fixture = new StoreFixture(options: Options);
        fixture.Disk.Faults = static operation => operation.IsSync && operation.Path.StartsWith(File, StringComparison.Ordinal) ? DiskFault.NoSpace : DiskFault.None;
        Change(fixture, new Random(1), 200, 500);
        fixture.Commit();
        Assert.True(fixture.Log.Has("failed to save key index"));
        Assert.Equal(["snap"], fixture.Disk.List("/data/member"));
    }

    private static StoreFixture Saved()
    {
        var fixture = new StoreFixture(options: Options, sliceBytes: 2000);
        Change(fixture, new Random(0), 200, 500);
        fixture.World.Settle();
        Assert.True(fixture.Disk.FileExists(File));
        return fixture;
    }

    private static void Change(StoreFixture fixture, Random random, int keys, int changes)
    {
        for (int i = 0; i < changes; i++)
        {
            int number = random.Next(keys);
            string key = $"key/{number}{new string('-', number % 20)}";
            (random.Next(4) == 0 ? fixture.Delete(key) : fixture.Put(key, $"{i}", lease: random.Next(3))).Dispose();
        }
    }

    private static void AssertAsRebuilt(StoreFixture fixture)
    {
        using var rebuilt = new StoreFixture(fixture.Disk.AfterPowerLoss());
        Assert.Equal((rebuilt.Revision, rebuilt.Store.LiveKeys), (fixture.Revision, fixture.Store.LiveKeys));
        Assert.Equal(rebuilt.Leases.Attached, fixture.Leases.Attached);
        Assert.Equal(rebuilt.Store.HashKv(0), fixture.Store.HashKv(0));
        Assert.Equal(rebuilt.Store.AppliedFingerprint, fixture.Store.AppliedFingerprint);
        Assert.Empty(fixture.Backend.Check());
        var all = new RangeRequest { Key = StoreFixture.Bytes("a"), RangeEnd = StoreFixture.Bytes("z") };
        Assert.All(rebuilt.Range(all).Response.Kvs, pair => Assert.Equal(rebuilt.Store.Index.Find(pair.Key.Span, long.MaxValue), fixture.Store.Index.Find(pair.Key.Span, long.MaxValue)));
        Assert.Equal(
            rebuilt.Range(all).Response.Kvs.Select(static pair => new KeyValue(pair) { Value = ByteString.Empty }),
            fixture.Range(new RangeRequest(all) { KeysOnly = true }).Response.Kvs);
        for (all.Revision = Math.Max(1, fixture.Store.CompactedRevision); all.Revision <= fixture.Revision; all.Revision += 97)
        {
            Assert.Equal(rebuilt.Range(all), fixture.Range(all));
        }
    }
}
