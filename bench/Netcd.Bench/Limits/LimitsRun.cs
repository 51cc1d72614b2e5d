using Netcd.Rpc;

namespace Netcd.Bench.Limits;

/// <summary>netcd at its limits: beside Redis, with much data, under maintenance, with crowds of watchers and leases.</summary>
internal static class LimitsRun
{
    private static readonly string[] Parts =
    [
        "redis", "replication", "ranges", "crowds", "pods", "past", "undelete", "proof", "growth", "restart", "join",
        "maintenance",
    ];

    /// <summary>Measures the parts that are asked for and prints each line of a Markdown table when it is known.</summary>
    /// <exception cref="ArgumentException">No part has such a name.</exception>
    public static async Task RunAsync(BenchOptions options, TextWriter output)
    {
        if (!Parts.Any(options.Selects))
        {
            throw new ArgumentException($"--rows: the parts of --limits are {string.Join(", ", Parts)}");
        }

        var table = new LimitsTable(output);
        if (options.Selects("redis"))
        {
            await RedisComparison.RunAsync(options, table);
        }

        if (options.Selects("replication"))
        {
            await CompareReplicationAsync(options, table);
        }

        if (options.Selects("ranges"))
        {
            await RangeStreams.RunAsync(options, table);
        }

        if (options.Selects("crowds"))
        {
            await Crowds.WatchAsync(options, table);
            await Crowds.LeaseAsync(options, table);
        }

        if (options.Selects("pods"))
        {
            await LargePods.RunAsync(options, table);
        }

        if (options.Selects("past"))
        {
            await BackupHistory.RunAsync(options, table);
        }

        if (options.Selects("undelete"))
        {
            await RecentUndelete.RunAsync(options, table);
        }

        if (options.Selects("proof"))
        {
            await ProofCost.RunAsync(options, table);
        }

        if (Parts[8..].Any(options.Selects))
        {
            await RunLargeAsync(options, table);
        }

        if (options.Selects("maintenance"))
        {
            await MaintainEtcdAsync(options, table);
        }
    }

    private static async Task MaintainEtcdAsync(BenchOptions options, LimitsTable table)
    {
        await using ServerUnderTest etcd = await ServerUnderTest.StartAsync(options.Real, LargeStore.Quota);
        await new LargeStore(etcd, options.Sizes, table).FillAsync();
        try
        {
            await new Upkeep(etcd, options, table).AllAtOnceAsync("etcd");
        }
        catch (RpcException e) when (StallProbe.IsTimeout(e))
        {
            // etcd serves nothing while it defragments, so this is its result for a large database.
            table.Add("etcd, all maintenance at once", e.Message);
        }
    }

    private static async Task CompareReplicationAsync(BenchOptions options, LimitsTable table)
    {
        Dictionary<int, double> three = [], one = [];
        for (int round = 0; round < options.Rounds; round++)
        {
            (three[round], one[round]) = (await CpuAsync(members: 3), await CpuAsync(members: 1));
        }

        table.Compare("put with three members: CPU µs, beside one", new Spread(three).Median, new Spread(one).Median, 2);

        async Task<double> CpuAsync(int members) =>
            (await ClusterScenarios.PutAsync(options.Netcd, members, isToAll: false, 6 * options.Sizes.Requests)).Load.CpuMicroseconds;
    }

    private static async Task RunLargeAsync(BenchOptions options, LimitsTable table)
    {
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(options.Netcd, LargeStore.Quota);
        var store = new LargeStore(server, options.Sizes, table);
        var upkeep = new Upkeep(server, options, table);
        await store.GrowAsync();
        if (options.Selects("growth"))
        {
            await store.CompareAsync(options.Netcd, options.Rounds);
        }

        if (options.Selects("restart"))
        {
            await store.RestartAsync(options.Rounds);
        }

        if (options.Selects("join"))
        {
            await upkeep.JoinAsync();
        }

        if (options.Selects("maintenance"))
        {
            await upkeep.AllAtOnceAsync("netcd");
        }
    }
}
