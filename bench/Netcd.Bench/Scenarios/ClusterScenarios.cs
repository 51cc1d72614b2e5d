using System.Net;
using Netcd.Processes;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench;

/// <summary>Three members on this machine; CPU and memory are those of all three.</summary>
internal static class ClusterScenarios
{
    public static IEnumerable<Scenario> Of(Sizes sizes)
    {
        yield return Puts("three members, put 256 B to the leader, 1,000 clients", sizes, isToAll: false);
        yield return Puts("three members, put 256 B to all, 1,000 clients", sizes, isToAll: true);
    }

    /// <summary>Starts a cluster and measures the puts of 1,000 clients.</summary>
    /// <returns>The result, and the resident memory in megabytes after it.</returns>
    public static async Task<(LoadResult Load, double Resident)> PutAsync(string program, int members, bool isToAll, int requests)
    {
        Toolset[] kinds = [.. Enumerable.Repeat(new Toolset(program, program, "", null), members)];
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions { Kinds = kinds });
        ClusterMember leader = await cluster.LeaderAsync();
        IPEndPoint[] targets = [.. cluster.Members.Where(m => isToAll || m == leader).Select(static m => IPEndPoint.Parse(m.Process.Endpoint))];
        var cost = new ProcessCost([.. cluster.Members.Select(static m => m.Process.ProcessId)]);
        var put = new PutRequest { Key = Filler.Key(0), Value = Filler.Value(256) };
        return (await H2Load.RunAsync(cost, targets, "KV/Put", put, 100, 10, requests), cost.ResidentMegabytes);
    }

    private static Scenario Puts(string name, Sizes sizes, bool isToAll)
    {
        var row = new Row(name, Section.Load, Target.Load(2.5, 1.0 / 3));
        return new Scenario([row], async trial =>
        {
            (LoadResult load, double resident) = await PutAsync(trial.Program, members: 3, isToAll, sizes.Requests);
            trial.Record(row, load, resident);
        });
    }
}
