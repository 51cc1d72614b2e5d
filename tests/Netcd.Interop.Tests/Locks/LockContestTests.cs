using System.Globalization;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Simulation.Verification;
using Netcd.TestSupport;
using static Netcd.Interop.Tests.Locks.LockContest;

namespace Netcd.Interop.Tests.Locks;

/// <summary>
/// The services, the .NET recipes and etcd's Go recipe contend under faults. A seed determines the faults, but not
/// their timing. CI runs one short contest with each fault once. NETCD_LOCK_SEEDS, which <c>scripts/soak.sh locks</c>
/// sets, selects the seeds of longer contests, separated by spaces.
/// </summary>
public sealed class LockContestTests
{
    private static readonly KeyRange Queue = KeyRange.Prefix(Name + "/");

    private static readonly string? SoakSeeds = Environment.GetEnvironmentVariable("NETCD_LOCK_SEEDS");

    private enum Fault
    {
        Revoke,
        Delete,
        Requeue,
        Detach,
        Expire,
        Freeze,
        Outage,
    }

    public static TheoryData<int> Seeds =>
        [.. (SoakSeeds ?? "1").Split().Select(static seed => int.Parse(seed, CultureInfo.InvariantCulture))];

    [ExtendedTheory]
    [MemberData(nameof(Seeds))]
    public async Task One_contender_holds_the_name_at_a_time(int seed)
    {
        Toolset kind = NetcdServer.Tools;
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new() { Kinds = [kind, kind, kind] });
        await using var client = new EtcdClient([.. cluster.Members.Select(static member => member.Process.Endpoint)]);
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        var random = new Random(seed);
        var contest = new LockContest(cluster, client, deadline.Token);
        List<string> orphans = [];
        Fault[] ofKeys = [Fault.Revoke, Fault.Delete, Fault.Requeue, Fault.Detach];
        Fault[] repeated = SoakSeeds is null ? [] : [.. ofKeys, .. ofKeys, .. ofKeys];
        Fault[] faults = [.. Enum.GetValues<Fault>(), .. repeated];
        random.Shuffle(faults);
        try
        {
            List<Task> contenders = [contest.RunAsync(random)];
            foreach (Fault fault in faults)
            {
                await Task.Delay(random.Next(500));
                if (fault == Fault.Expire)
                {
                    contenders.Add(contest.ExpireAsync(new Random(random.Next())));
                    continue;
                }

                await (ofKeys.Contains(fault)
                    ? DisturbKeyAsync(client, contest, fault, random.Next(), orphans)
                    : DisturbMembersAsync(cluster, fault, random));
            }

            contest.EndFaults();
            await Task.WhenAll(contenders);
        }
        finally
        {
            await deadline.CancelAsync();
        }

        Assert.Equal("", string.Join('\n', LockCheck.Run(await HistoryAsync(client), contest.Wins, orphans)));
        Assert.Equal("", string.Join('\n', contest.Problems));
    }

    private static async Task DisturbMembersAsync(ProcessCluster cluster, Fault fault, Random random)
    {
        ClusterMember one = cluster.Members[random.Next(cluster.Members.Count)];
        if (fault == Fault.Freeze)
        {
            one.Process.Pause();
            await Task.Delay(random.Next(500, 2500));
            one.Process.Resume();
            return;
        }

        ClusterMember[] majority = [.. cluster.Members.Where(member => member != one)];
        await Task.WhenAll(majority.Select(static member => member.Process.KillAsync()));
        await Task.Delay(random.Next(2000));
        await Task.WhenAll(majority.Select(static member => member.RestartAsync()));
    }

    private static async Task DisturbKeyAsync(
        EtcdClient client, LockContest contest, Fault fault, int choice, List<string> orphans)
    {
        // etcd's Go recipe wins with a key that was queued again, so that fault spares the keys without a value.
        KeyValue[] keys =
        [
            .. (await PersistAsync(() => client.Kv.GetAsync(Queue))).Kvs
                .Where(pair => fault != Fault.Requeue || !pair.Value.IsEmpty),
        ];
        if (keys.Length == 0)
        {
            return;
        }

        KeyValue victim = keys[choice % keys.Length];
        string key = victim.Key.ToStringUtf8();
        Compare isSame = Condition.CreateRevision(key, Compare.Types.CompareResult.Equal, victim.CreateRevision);
        if (fault == Fault.Detach)
        {
            await ChangeAsync(Condition.Unchanged(key, victim.ModRevision), Operation.Put(key, victim.Value));
            await Task.Delay(300);
            await ChangeAsync(isSame, Operation.Put(key, victim.Value, victim.Lease));
            if ((await PersistAsync(() => client.Leases.TimeToLiveAsync(victim.Lease))).TTL < 0)
            {
                orphans.Add(key);
                await ChangeAsync(isSame, Operation.Delete(key));
            }

            return;
        }

        if (fault != Fault.Revoke)
        {
            contest.Deleted.Add(key);
            await ChangeAsync(isSame, Operation.Delete(key));
        }

        if (fault == Fault.Requeue)
        {
            await ChangeAsync(Condition.Missing(key), Operation.Put(key, victim.Value, victim.Lease));
        }
        else if (fault == Fault.Revoke)
        {
            await UnlessLeaseIsGoneAsync(() => client.Leases.RevokeAsync(victim.Lease));
        }

        Task ChangeAsync(Compare condition, RequestOp change) =>
            UnlessLeaseIsGoneAsync(() => client.Kv.Txn().If(condition).Then(change).CommitAsync());
    }

    private static Task UnlessLeaseIsGoneAsync(Func<Task> call) => Poll.UntilAsync(
        "a change",
        ProcessCluster.Patience,
        async () => await Record.ExceptionAsync(call) is null or RpcException { Code: RpcStatusCode.NotFound });

    private static async Task<List<KeyValue>> HistoryAsync(EtcdClient client)
    {
        long end = (await PersistAsync(() => client.Kv.PutAsync(Name + "/end", ""))).Header.Revision;
        return await client.Watch
            .WatchAsync(new WatchCreateRequest { Key = Queue.Start, RangeEnd = Queue.End, StartRevision = 1 })
            .SelectMany(static batch => batch.Events.Select(static change => change.Kv))
            .TakeWhile(change => change.ModRevision < end)
            .ToListAsync();
    }
}
