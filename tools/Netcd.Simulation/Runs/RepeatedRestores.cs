using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.World;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Runs;

/// <summary>
/// Takes a cluster back to old data several times, and checks that each write and each election gets a higher revision
/// or term than all before it. The clocks differ a little, and members start late or lose power while they start.
/// </summary>
internal sealed class RepeatedRestores(SimCluster cluster, Random random)
{
    private const string Database = "/data/member/snap/db";

    private readonly List<MemoryDisk> _saved = [];
    private SimMachine[] _members = [.. cluster.Machines];
    private long _revision;
    private ulong _term;
    private ulong _termOfOldHistories;

    public static ClusterSettings Suitable(ClusterSettings settings) =>
        SiteLoss.Suitable(settings) with { MayFork = true, Releases = ReleaseMix.Own };

    public void Run()
    {
        cluster.LeaderElected = CheckTerm;
        Start();
        Action[] ways = [Restore, Restore, Force, TakeOver];
        for (int count = random.Next(3, 7); count > 0 && !cluster.Violations.Any; count--)
        {
            Write();
            _saved.Add(_members[0].Disk.Clone());
            Action way = ways[random.Next(_members.Length > 1 ? ways.Length : 1)];
            cluster.Trace.Line("event", way.Method.Name);
            way();
        }

        Write();
    }

    private void Restore()
    {
        Write();
        Stop(_members);
        _members = [.. cluster.Machines];
        MemoryDisk source = _saved[random.Next(_saved.Count)];
        foreach (SimMachine machine in _members)
        {
            var options = new SnapshotRestoreOptions
            {
                SnapshotPath = "/saved",
                SkipHashCheck = true,
                Name = machine.Name,
                DataDirectory = machine.Options.DataDirectory,
                PeerUrls = machine.PeerUrl,
                InitialCluster = machine.Options.InitialCluster,
            };
            var disk = new MemoryDisk();
            using (IDiskFile from = source.Clone().Open(Database, OpenMode.Read))
            using (IDiskFile to = disk.Open(options.SnapshotPath, OpenMode.CreateNew))
            {
                from.CopyTo(to);
            }

            new SnapshotRestore(options, disk, new SimWorld(cluster.Schedule, disk).Clock, NullLog.Instance).Run();
            machine.Disk.ReplaceWith(disk);
        }

        Start();
    }

    private void Force() => ContinueAlone(static (options, _) => options with { ForceNewCluster = true });

    private void TakeOver() =>
        ContinueAlone(static (options, lost) => options with { TakeOverFrom = lost, TakeOverAcceptsLoss = true });

    private void ContinueAlone(Func<MemberOptions, string, MemberOptions> change)
    {
        SimMachine survivor = _members[random.Next(_members.Length)];
        survivor.Kill(losePower: true);
        _members = [.. _members.Except([survivor])];
        Write();
        Stop(_members);
        MemberOptions usual = survivor.Options;
        survivor.Options = change(usual, MemberIds.ToList(_members.Select(static m => m.MemberId!.Value)));
        _members = [survivor];
        survivor.Start();
        Wait(() => survivor.IsServing, $"{survivor.Name} does not serve alone");
        survivor.Options = usual;
    }

    private void Start()
    {
        foreach (SimMachine machine in _members.OrderBy(_ => random.Next()).ToArray())
        {
            machine.CalendarOffset = TimeSpan.FromSeconds(random.NextDouble());
            machine.Start();
            Pass(random.NextDouble() * random.Next(4));
            if (random.Next(3) == 0)
            {
                SimMachine victim = cluster.Leader ?? machine;
                victim.Kill(losePower: true);
                victim.Start();
            }
        }

        Wait(() => _members.All(static machine => machine.IsServing), "a member does not serve");
    }

    private void Stop(SimMachine[] machines)
    {
        Array.ForEach(machines, static machine => machine.Kill(losePower: true));
        _termOfOldHistories = _term;
        Pass(2);
    }

    private void Write()
    {
        for (int count = random.Next(1, 12); count > 0 && !cluster.Violations.Any; count--)
        {
            Wait(() => cluster.Leader is { IsServing: true }, "there is no leader");
            SimMachine? leader = cluster.Leader;
            Task<EtcdError>? result = null;
            var put = new PutRequest { Key = ByteString.CopyFromUtf8($"key{random.Next(5)}") };
            leader?.Process!.After(TimeSpan.Zero, () => result = Api.OperateAsync(leader.Member!, put));
            Wait(() => result is { IsCompleted: true }, "a write gets no response");
            if (result is { IsCompleted: true, Result: EtcdError.None } && leader?.Member is { } member)
            {
                CheckRevision(member);
            }
        }

        Pass(3);
        Wait(() => _members.DistinctBy(static m => m.Member?.AppliedIndex.Value).Count() == 1, "a member stays behind");
        if (_members.Select(static m => (m.Member?.Store.CurrentRevision, m.Member?.Store.HashKv(0).Hash)).Distinct()
            .Count() > 1)
        {
            cluster.Violations.Add("equal members", string.Join("; ", _members.Select(static m => m.Describe())));
        }
    }

    private void CheckRevision(EtcdMember leader)
    {
        long revision = leader.Store.CurrentRevision;
        if (revision <= _revision || revision >= 100_000_000_000_000)
        {
            cluster.Violations.Add("revisions grow", $"a write gets revision {revision} after {_revision}");
        }

        _revision = revision;
    }

    private void CheckTerm(SimMachine leader)
    {
        ulong term = leader.Member!.Raft.View.Term;
        if (term <= _termOfOldHistories)
        {
            cluster.Violations.Add("terms grow", $"{leader.Name} leads term {term} after {_termOfOldHistories}");
        }

        _term = Math.Max(_term, term);
    }

    private void Wait(Func<bool> condition, string otherwise)
    {
        if (!cluster.Violations.Any && !cluster.Schedule.TryRun(condition, TimeSpan.FromMinutes(2)))
        {
            cluster.Violations.Add("liveness", otherwise);
        }
    }

    private void Pass(double seconds) => cluster.Schedule.TryRun(static () => false, TimeSpan.FromSeconds(seconds));
}
