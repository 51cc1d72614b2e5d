using Netcd.Core.Runtime.Lifecycle;
using Netcd.TestSupport;
using Xunit.Abstractions;

namespace Netcd.Interop.Tests.Failover;

/// <summary>
/// Takes real clients through each outage, on netcd and on upstream etcd at the same time, and compares what they see.
/// CI runs three rows, and <c>scripts/soak.sh failover</c> runs them all. The control is the newest installed etcd.
/// </summary>
public sealed class FailoverTableTests(ITestOutputHelper output)
{
    // Chance decides whether a call is in flight when a member stops, so a cell counts only if it is worse than etcd's
    // in every round. The rule of the grace period does not depend on chance, and a single violation fails the row.
    private const int Rounds = 5;

    // Patroni needs ten seconds for this many cycles, in which a call or watch that hangs runs into its timeout.
    private const int Successes = 10;

    private static readonly string[] QuickRows = ["CutOffFor20s", "QuorumLostFor4s", "DirectoryLost"];
    private static readonly string[] MovedCalls = ["go/put", "go/read", "go/renewal", "patroni/cycle"];

    /// <summary>For how long the clients are observed after the cause of the outage, and again after that.</summary>
    private static readonly TimeSpan Observation = TimeSpan.FromSeconds(6);

    /// <summary>After this time, calls must succeed elsewhere if only one member is affected.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>When etcd ends a watch that requires a leader, with an allowance for a busy machine.</summary>
    private static readonly (TimeSpan Earliest, TimeSpan Latest) NoLeader = (TimeSpan.FromSeconds(3), Grace);

    public static TheoryData<string> Rows =>
        [.. Environment.GetEnvironmentVariable("NETCD_MEMBER_FAULTS") == "all" ? [.. Outage.Table.Keys] : QuickRows];

    [Fact]
    public void Every_status_has_a_row() => Assert.Empty(Enum.GetNames<MemberStatus>().Except(Outage.Table.Keys));

    [ExtendedTheory]
    [MemberData(nameof(Rows))]
    public async Task No_client_fares_worse_than_on_etcd(string row)
    {
        Outage outage = Outage.Table[row];
        string[]? worse = null;
        for (int round = 1; round <= Rounds && worse is not []; round++)
        {
            var cells = await Task.WhenAll(RunAsync(outage, isControl: false), RunAsync(outage, isControl: true));
            var (netcd, etcd) = (cells[0], cells[1]);
            string[] found = [.. netcd.Keys.Where(cell => IsWorse(outage, cell, netcd[cell], etcd[cell]))];
            foreach (string cell in netcd.Keys.Where(cell => !netcd[cell].IsNone || !etcd[cell].IsNone))
            {
                string mark = found.Contains(cell) ? "WORSE" : "";
                output.WriteLine($"{row} {round} {cell} {mark}\n  netcd: {netcd[cell]}\n  etcd:  {etcd[cell]}");
            }

            worse = [.. found.Intersect(worse ?? found)];
        }

        Assert.Empty(worse!);
    }

    private static bool IsWorse(Outage outage, string cell, Damage netcd, Damage etcd)
    {
        if (outage.IsOwnFault && cell.StartsWith("all dotnet-etcd/"))
        {
            // This client keeps a member in its rotation while the port is open, and health checks need that port.
            return false;
        }

        if (cell.EndsWith("leader-watch") && etcd.HeardNoLeader is not null && netcd.Recovered)
        {
            // This error is the purpose of such a watch, but it must come neither too early nor too late.
            return netcd.HeardNoLeader is { } heard
                ? heard < NoLeader.Earliest || heard > NoLeader.Latest
                : netcd.Duration > NoLeader.Latest;
        }

        return netcd.IsWorseThan(etcd);
    }

    private static async Task<Dictionary<string, Damage>> RunAsync(Outage outage, bool isControl)
    {
        Toolset kind = isControl ? RealEtcd.All[RealEtcd.All.Keys.Max()!] : NetcdServer.Tools;
        await using SickCluster cluster = await SickCluster.StartAsync(kind, outage.Members, outage.VictimLeads);
        await using var clients = new RealClients(cluster);
        Dictionary<string, Damage> cells = [];
        await cluster.Processes.RunAsync(async () =>
        {
            await clients.StartAsync();
            await (isControl ? outage.ControlAsync(cluster) : outage.CauseAsync(cluster));
            DateTimeOffset faultBegan = DateTimeOffset.UtcNow - outage.Duration;
            await Task.Delay(Observation);
            await clients.ReleaseWaitersAsync();
            await Task.Delay(Observation);
            cells = clients.Judge();
            if (!isControl && outage.IsOfOneMember)
            {
                string[] moved = outage.KeepsWatches ? MovedCalls : [.. MovedCalls, "go/watch"];
                await clients.ExpectSuccessAsync(faultBegan + Grace, Successes, moved);
            }

            if (!isControl)
            {
                await Soon.Async(cluster.Victim.Process.Log.LineAsync(outage.LogLine));
                await (outage.Readiness is { } text
                    ? cluster.ShowsAsync("/readyz", text)
                    : Soon.TrueAsync(() => !cluster.Victim.IsRunning));
            }
        });
        return cells;
    }
}
