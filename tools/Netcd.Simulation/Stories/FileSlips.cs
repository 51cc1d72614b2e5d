using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.World;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Stories;

/// <summary>Slips with the files or the flags of one stopped member.</summary>
internal sealed class FileSlips(StoryCluster story)
{
    private const string Wal = "/data/member/wal";
    private const string Database = "/data/member/snap/db";

    /// <summary>Makes the slip for a guard, and returns the machine to start. Returns null if it has none.</summary>
    public SimMachine? Make(string guard) => guard switch
    {
        "takeover-with-force" =>
            Reconfigure(Stopped(3), static o => o with { TakeOverFrom = "1", ForceNewCluster = true }),
        "removed-with-wal-dir" => MarkRemoved(Stopped(3)),
        "damaged-markers" => FlipBit(Stopped(3), "/data/member/markers", 0),
        "unfinished-restore" => KillRestore(),
        "database-without-wal" => Change(Stopped(1), static disk => disk.DeleteDirectory(Wal)),
        "misplaced-data" => Reconfigure(Stopped(1), static o => o with { DataDirectory = "/data/etcd" }),
        "damaged-wal" => DamageWal(Stopped(3)),
        "foreign-database" => SwapDatabase(),
        "database-ahead-of-wal" => RollBack(Wal),
        "commit-ahead-of-wal" => RaiseCommit(Stopped(3)),
        "snapshot-ahead-of-wal" => RollBack(Wal, Database),
        "damaged-database" => FlipBit(FlipBit(Stopped(1), Database, 16, 20), Database, 4096 + 16, 4096 + 20),
        "missing-database" => LoseRestoredDatabase(),
        "newer-cluster" => Reconfigure(Stopped(3), static o => o with { Release = EtcdRelease.V35 }),
        "v2-keys" => DropV2(),
        "other-identity" => CreateEmptyWal(),
        "initial-corruption-check" => Reconfigure(
            Spoil(Stopped(3)), static o => o with { InitialCorruptCheck = true, OnlyReportsDivergence = true }),
        "first-fingerprint" => Reconfigure(Spoil(Stopped(3)), static o => o with { InitialCorruptCheck = false }),
        "root-password" => Reconfigure(Stopped(3), static o => o with { RootPassword = RootPasswordUse.Given }),
        _ => null,
    };

    private static SimMachine Reconfigure(SimMachine machine, Func<MemberOptions, MemberOptions> change)
    {
        machine.Options = change(machine.Options);
        return machine;
    }

    private static SimMachine Change(SimMachine machine, Action<MemoryDisk> change)
    {
        change(machine.Disk);
        return machine;
    }

    private static SimMachine MarkRemoved(SimMachine machine)
    {
        var removal = new LostDataVerdict(new(machine.MemberId!.Value, 1), HasActed: false, []);
        new Markers(machine.Disk, "/data").Write(Marker.Removed, removal.ToLines());
        return Reconfigure(machine, static o => o with { AutoJoin = true, WalDirectory = Wal });
    }

    private static SimMachine Spoil(SimMachine machine)
    {
        using BoltDatabase database = BoltDatabase.Open(machine.Disk, Database, new BoltOptions(), NullLog.Instance);
        (byte[] revision, byte[] stored) = Newest();
        KeyValue pair = KeyValue.Parser.ParseFrom(stored);
        pair.Value = ByteString.CopyFromUtf8("wrong");
        using WriteTransaction write = database.BeginWrite();
        write.GetOrCreateBucket(BucketNames.Of(BucketId.Key)).Put(revision, pair.ToByteArray());
        write.Commit();
        return machine;

        (byte[], byte[]) Newest()
        {
            using ReadTransaction read = database.BeginRead();
            return new BoltReader(read).Last(BucketId.Key)!.Value;
        }
    }

    private SimMachine Stopped(int members)
    {
        SimMachine machine = story.Form(members)[0];
        story.Stop(machine);
        return machine;
    }

    private SimMachine FlipBit(SimMachine machine, string path, int from, int to = 1000) => Change(
        machine, disk => disk.Corrupt(path, story.Random.Next(from, Math.Min(to, disk.ReadFile(path).Length))));

    /// <summary>Changes eight bytes, because up to seven can be the padding of a record, which nobody reads.</summary>
    private SimMachine DamageWal(SimMachine machine)
    {
        foreach (int offset in Enumerable.Range(story.Random.Next(200, 1000), 8))
        {
            machine.Disk.Corrupt(Wal + "/0000000000000000-0000000000000000.wal", offset);
        }

        return machine;
    }

    private SimMachine SwapDatabase()
    {
        SimMachine machine = Stopped(1);
        byte[] foreign = machine.Disk.ReadFile(Database);
        machine.Wipe(isNewCluster: true);
        story.Excuse();
        story.Stop(story.Form(1, static o => o with { InitialClusterToken = "second" }));
        return Change(machine, disk => disk.WriteFile(Database, foreign));
    }

    private SimMachine RollBack(params string[] paths)
    {
        SimMachine machine = Stopped(3);
        MemoryDisk earlier = machine.Disk.Clone();
        story.Serve(machine);
        story.Write(machine);
        story.Stop(machine);
        machine.Disk.DeleteDirectory(Wal);
        foreach (string path in paths.SelectMany(FilesAt))
        {
            machine.Disk.WriteFile(path, earlier.ReadFile(path));
        }

        return machine;

        IEnumerable<string> FilesAt(string path) =>
            earlier.FileExists(path) ? [path] : earlier.List(path).Select(name => $"{path}/{name}");
    }

    private SimMachine RaiseCommit(SimMachine machine)
    {
        WalInspection stored = WalInspection.Read(machine.Disk, Wal, default, NullLog.Instance);
        using var wal = WriteAheadLog.Open(machine.Disk, Wal, stored, WalOptionsOf(machine), NullLog.Instance);
        wal.AppendState(stored.Content.State with { Commit = stored.Content.LastIndex + 5 });
        wal.Flush(sync: true);
        return machine;
    }

    private SimMachine KillRestore()
    {
        SimMachine machine = Stopped(1);
        story.Restore(machine, machine.Disk.ReadFile(Database), machine.Options.InitialCluster);
        return Change(machine, static disk => disk.Rename("/data/member", "/data/member" + UnfinishedRestore.Suffix));
    }

    private SimMachine LoseRestoredDatabase()
    {
        SimMachine machine = Stopped(1);
        story.Restore(machine, machine.Disk.ReadFile(Database), machine.Options.InitialCluster);
        story.Serve(machine);
        story.Stop(machine);
        return Change(machine, static disk => disk.Delete(Database));
    }

    private SimMachine DropV2()
    {
        SimMachine machine = story.Form(1, static o => o with { ServesV2 = true })[0];
        var put = new V2Request { Method = V2Request.Put, Path = V2Path.KeysPrefix + "/key", Value = "value" };
        story.Call(machine, async m => (await m.V2.ProposeAsync(put, default)).Failed ? EtcdError.Stopped : default);
        story.Write(machine);
        story.Stop(machine);
        return Reconfigure(machine, static o => o with { V2Deprecation = "write-only" });
    }

    private SimMachine CreateEmptyWal()
    {
        SimMachine machine = story.Cluster.Machines[0];
        machine.Disk.CreateDurableDirectory("/data/member");
        WriteAheadLog.Create(machine.Disk, Wal, new(1, 2), WalOptionsOf(machine), NullLog.Instance).Dispose();
        return machine;
    }

    private WalOptions WalOptionsOf(SimMachine machine) =>
        new() { Clock = new SimWorld(story.Cluster.Schedule, machine.Disk).Clock, SegmentBytes = 100_000 };
}
