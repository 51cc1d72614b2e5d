using System.Text;
using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>A member restores its own backup, and makes up for one that is spoiled.</summary>
public sealed class ProofTests
{
    private const string Proven = "proved the backup";

    private static readonly BackupSchedule Schedule = new()
    {
        Interval = TimeSpan.FromMilliseconds(200),
        ProofInterval = TimeSpan.FromSeconds(20),
    };

    private readonly MemoryDisk _disk = new();
    private readonly FolderStore _store;
    private readonly RecordedMember _member;

    public ProofTests()
    {
        SetKey('a');
        _store = new FolderStore(_disk, "/b");
        _member = new RecordedMember(_store, servesV2: true);
    }

    private int Proofs => _member.Log.ToString().Split(Proven).Length - 1;

    private BackupArchive Archive => new(_store, ReadKey());

    [Fact]
    public void The_first_proof_comes_soon_and_restarts_neither_repeat_nor_skip_one()
    {
        BackupSchedule schedule = Schedule with { ProofInterval = TimeSpan.FromMinutes(5) };
        _member.Record(schedule, readKey: ReadKey);
        _member.Save("one");
        _member.Pass(70);
        Assert.Equal(1, Proofs);

        for (int restarts = 0; restarts < 3; restarts++)
        {
            Assert.Equal(1, Proofs);
            _member.StopRecording();
            _member.Record(schedule, readKey: ReadKey);
            _member.Pass(125);
        }

        Assert.Equal(2, Proofs);
        Assert.DoesNotContain("netcd_backup_proof_timestamp_seconds 0\n", _member.Metrics);
        Assert.False(_member.Machine.Disk.FileExists("/data/member/snap/tmp-proof"));
    }

    [Theory]
    [InlineData("full-", BackupLoss.DamagedFile)]
    [InlineData("changes-", BackupLoss.DamagedFile)]
    [InlineData("full-", BackupLoss.MissingFile)]
    [InlineData("changes-", BackupLoss.MissingFile)]
    [InlineData("changes-", BackupLoss.OtherData)]
    public void A_spoiled_backup_is_reported_and_replaced(string prefix, string cause)
    {
        _member.Record(Schedule, readKey: ReadKey);
        _member.Save("one");
        Chain chain = _member.Chains[^1];
        string name = chain.Timeline.PathOf(prefix == "full-" ? chain.Copy.Name : chain.Segments[^1].Name);
        if (cause == BackupLoss.MissingFile)
        {
            _store.Delete(name);
        }
        else if (cause == BackupLoss.DamagedFile)
        {
            _disk.Corrupt("/b/" + name, 100, 0xff);
        }
        else
        {
            Archive.Write(name, new byte[BackupArchive.SaltBytes], []);
        }

        _member.Until(() => Proofs == 1 && !_member.Status.IsFailing);

        Assert.Contains($"netcd_backup_loss{{cause=\"{cause}\"", _member.Metrics);
        Assert.Contains("netcd_backup_losses_total 1\n", _member.Metrics);
        AssertRestoresNewest();
    }

    [Fact]
    public void A_changed_key_gets_a_full_copy_and_a_proof_and_names_the_earlier_backups()
    {
        _member.Record(Schedule, readKey: ReadKey);
        _member.Save("one");
        _member.Until(() => Proofs == 1);
        string old = _member.Chains[0].Timeline.Name;

        SetKey('b');
        _member.Until(() => Proofs == 2);

        Assert.Contains($"netcd_backup_needs_other_key{{timeline=\"{old}\"}} 1", _member.Metrics);
        AssertRestoresNewest();
        _member.StopRecording();
        _member.Record(Schedule, readKey: ReadKey);
        Assert.Contains($"netcd_backup_needs_other_key{{timeline=\"{old}\"}} 1", _member.Metrics);
    }

    [Fact]
    public void A_lost_key_file_is_a_failure_until_it_is_back()
    {
        _member.Record(Schedule, readKey: ReadKey);
        _disk.Delete("/key");
        _member.Until(() => _member.Metrics.Contains("netcd_backup_failure{cause=\"key\"} 1"));

        SetKey('a');
        _member.Until(() => !_member.Status.IsFailing);
        Assert.Single(_member.Chains);
    }

    [Fact]
    public void Without_room_the_files_are_only_read()
    {
        _member.Record(Schedule, readKey: ReadKey);
        _member.Machine.Disk.Capacity = 400 << 20;
        _member.Until(() => _member.Log.Has("read the files of the newest backup"));

        Assert.Equal((0, false), (Proofs, _member.Status.IsFailing));
        Assert.DoesNotContain("netcd_backup_proof_missing_bytes 0\n", _member.Metrics);

        _member.Machine.Disk.Capacity = long.MaxValue;
        _member.Until(() => Proofs == 1);
    }

    [Fact]
    public void A_member_only_reads_its_files_if_another_has_restored_the_backup()
    {
        _member.Record(Schedule, readKey: ReadKey);
        _member.Pass(10);
        TimelineId other = _member.Chains[0].Timeline with { MemberId = 7, Tag = "000000" };
        var note = new ProofNote(_member.Machine.Process!.Clock.GetUtcNow(), ProofNote.Restored);
        Archive.Write(other.PathOf(note.Name), new byte[BackupArchive.SaltBytes], []);

        _member.Until(() => _member.Log.Has("read the files of the newest backup"));
        Assert.Equal(0, Proofs);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(1000)]
    public void A_replay_with_little_memory_has_the_same_keys_and_reads_no_more(int maxRecords)
    {
        _member.Record(Schedule);
        for (int i = 0; i < 80; i++)
        {
            _member.Put(ByteString.CopyFromUtf8($"{i}"), $"{new string('k', 2000)}{i % 13}");
        }

        _member.Compact();
        _member.Save("last");
        (long sum, int kept, int reads, MemoryDisk disk) = (0, 0, 0, new());
        var records = new ReplacedRecords(disk, "/keys", maxRecords, _ => reads++);
        new ChainReplay(new(_store, BackupKey.None), disk) { Bounded = records }
            .Replay("/db", _member.Chains[^1], static _ => false, restored =>
            {
                var reader = new BoltReader(restored);
                sum = records.FingerprintOf(reader);
                reader.ForEach(BucketId.Key, (_, _) => ++kept > 0);
            });

        Assert.Equal((_member.Machine.Member!.Store.AppliedFingerprint, 14), (sum, kept));
        Assert.Equal(((2 * 81) + (3 * 14), false), (reads, disk.FileExists("/keys")));
    }

    [Theory]
    [InlineData("leases, users or roles")]
    [InlineData("v2 keys")]
    public void A_proof_finds_a_change_that_has_no_revision(string lost)
    {
        _member.Record(Schedule, readKey: ReadKey);
        _member.Call(lost == "v2 keys"
            ? async member => await member.V2.ProposeAsync(new() { Method = "PUT", Path = "/1/a" }, default)
            : async member => await Api.CallAsync(member, "", OperationKind.Grant, new LeaseGrantRequest { TTL = 99 }));
        _member.Pass(1);
        Chain chain = _member.Chains[^1];
        Archive.Write(chain.Timeline.PathOf(chain.Segments[^1].Name), new byte[BackupArchive.SaltBytes], []);

        _member.Until(() => Proofs == 1);

        Assert.True(_member.Log.Has($"has other {lost}"), _member.Log.ToString());
    }

    [Fact]
    public void Random_v2_requests_raise_no_false_alarm()
    {
        var random = new Random(1);
        string[] values = ["", "a", "\udcff", new('b', 100)];
        TimeSpan second = TimeSpan.FromSeconds(1);
        _member.Record(Schedule with { ProofInterval = second, FullInterval = 4 * second }, readKey: ReadKey);
        for (int i = 0; i < 400; i++)
        {
            var request = new V2Request
            {
                Method = random.GetItems(["PUT", "PUT", "POST", "DELETE"], 1)[0],
                Path = $"/1/{random.Next(3)}" + (random.Next(3) > 0 ? $"/{random.Next(3)}" : ""),
                Value = values[random.Next(values.Length)],
                PrevValue = random.Next(4) == 0 ? values[random.Next(values.Length)] : "",
                PrevExist = random.Next(4) == 0 ? true : null,
                Directory = random.Next(5) == 0,
                Recursive = random.Next(2) == 0,
                Expiration = random.Next(3) == 0 ? _member.Machine.Member!.V2.Now + 1_234_567_891 : 0,
            };
            _member.Call(async member => await member.V2.ProposeAsync(request, default));
            _member.Pass(i % 10 / 9);
        }

        Assert.True(_member.Machine.Member!.V2.Store.Index > 50);
        Assert.True(Proofs > 10 && _member.Status.Losses == 0, _member.Log.ToString());
    }

    [Fact]
    public void The_room_for_a_proof_follows_the_current_database()
    {
        _member.Record(Schedule, readKey: ReadKey);
        _member.Put(ByteString.CopyFrom(new byte[1 << 20]));
        _member.Pass(1);
        _member.Machine.Disk.Capacity = long.MaxValue / 2;
        _member.Machine.Disk.Capacity -= _member.Machine.Disk.FreeBytes("/data")!.Value - (512 << 20) - (1 << 19);

        _member.Until(() => _member.Log.Has("has no room to restore"));
    }

    private BackupKey ReadKey() => BackupKey.Read(_disk, "/key");

    private void SetKey(char letter)
    {
        _disk.Delete("/key");
        _disk.WriteFile("/key", Encoding.ASCII.GetBytes(new string(letter, 32)));
    }

    private void AssertRestoresNewest()
    {
        _member.Save("newest");
        Chain chain = new RestoreTarget().ChooseFrom(BackupCatalog.Read(_store), Archive);
        long fingerprint = 0;
        new ChainReplay(Archive, new MemoryDisk()).Replay("/db", chain, static _ => false, restored =>
            fingerprint = FingerprintTable.Read(new BoltReader(restored), long.MaxValue).Sum);
        Assert.Equal(_member.Machine.Member!.Store.AppliedFingerprint, fingerprint);
    }
}
