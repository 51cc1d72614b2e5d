using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Core.Host;
using Netcd.Interop.Tests.Clients;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Failover;

/// <summary>
/// Puts one member of three into each status and condition, while etcd's Go client and a client like Patroni's use all
/// three. CI runs three rows, and <c>scripts/soak.sh failover</c> runs them all. A frozen member and a learner have no
/// row, and neither has an alarm, which affects every member.
/// </summary>
public sealed class SickMemberTests
{
    private const int Successes = 30;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);
    private static readonly string[] QuickRows = ["CutOff", "Divergent", "Repairing"];

    private static readonly Dictionary<string, Row> Table = new()
    {
        ["Unconfirmed"] = new(static c => c.RestartAloneAsync(c.DeleteDirectory), "failed"),
        ["TakingOver"] = new(
            static c => c.RestartAloneAsync(static () => { }, $"--take-over-from={c.Processes.Members[1].Id:x},1234"),
            "is taking over"),
        ["Starting"] = new(static c => c.RestartAloneAsync(static () => { }), "no leader"),
        ["Repairing"] = new(static c => c.RestartAloneAsync(c.DestroyDatabase), "is repairing"),
        ["Serving"] = new(static _ => Task.CompletedTask, "ok"),
        ["Divergent"] = new(static c => c.RestartAsync(() => c.FalsifyValue(staysOut: true)), "different keys"),
        ["DataLost"] = new(static c => c.RestartAsync(c.DeleteDirectory), Readiness: null),
        ["DirectoryLost"] = new(static c => Task.Run(c.DeleteDirectory), "directory was deleted"),
        ["Removed"] = new(RemoveAsync, Readiness: null),
        ["Stopping"] = new(static c => c.Victim.Process.TerminateAsync(), Readiness: null),
        ["CutOff"] = new(static c => c.CutOffAsync(), "no leader"),
        ["CutOffLeader"] = new(static c => c.CutOffAsync(), "no leader") { VictimLeads = true },
        ["StalledDisk"] = new(static c => c.HangDiskAsync(), "[-]disk failed"),
        ["StalledDiskThatRefuses"] = new(StallAndChangeMembersAsync, "disk has stalled"),
        ["DamagedPage"] = new(
            static c => c.RestartAsync(c.DamageValue, "--scrub-interval=200ms"), "ok", "replaced the damaged database"),
        ["DivergentThatRepairs"] = new(
            static c => c.RestartAsync(() => c.FalsifyValue(staysOut: false)), "ok", "copy of the majority's"),
    };

    public static TheoryData<string> Rows =>
        [.. Environment.GetEnvironmentVariable("NETCD_MEMBER_FAULTS") == "all" ? [.. Table.Keys] : QuickRows];

    [Fact]
    public void Every_status_has_a_row() => Assert.Empty(
        Enum.GetNames(typeof(EtcdMember).Assembly.GetType("Netcd.Core.Runtime.Lifecycle.MemberStatus")!).Except(Table.Keys));

    [ExtendedTheory]
    [MemberData(nameof(Rows))]
    public async Task No_call_fails_from_ten_seconds_after_the_fault(string name)
    {
        Row row = Table[name];
        string[] operations = [.. GoClient.Operations, .. PatroniClient.Operations];
        await using SickCluster cluster = await SickCluster.StartAsync(row.VictimLeads);
        await cluster.Processes.RunAsync(async () =>
        {
            var log = new OperationLog();
            await using var go = new GoClient(cluster.Urls, SickCluster.Password, log);
            await using var patroni = new PatroniClient(cluster.Urls, SickCluster.Password, log);
            await log.StartedAsync(operations);

            await row.CauseAsync(cluster);

            await log.ExpectSuccessAsync(DateTimeOffset.UtcNow + Grace, Successes, operations);
            await Soon.Async(cluster.Victim.Process.Log.LineAsync(row.LogLine));
            await (row.Readiness is { } text
                ? cluster.ShowsAsync("/readyz", text)
                : Soon.TrueAsync(() => !cluster.Victim.IsRunning));
        });
    }

    /// <summary>Each login of the Go client of 3.4 opens new connections, and uses the first that is ready.</summary>
    [ExtendedTheory]
    [InlineData("CutOff")]
    [InlineData("DirectoryLost")]
    public async Task No_login_of_a_new_client_fails(string name)
    {
        const int Logins = 150;
        await using SickCluster cluster = await SickCluster.StartAsync();
        await cluster.Processes.RunAsync(async () =>
        {
            await Table[name].CauseAsync(cluster);
            await cluster.ShowsAsync("/readyz", Table[name].Readiness!);

            var log = new OperationLog();
            await using var go = new GoClient(cluster.Urls, SickCluster.Password, log, $"-logins={Logins}");
            await log.ExpectSuccessAsync(DateTimeOffset.MinValue, Logins, "login");
        });
    }

    /// <summary>The Go client's <c>KeepAliveOnce</c> gives up if its stream is refused before it has sent.</summary>
    [ExtendedTheory]
    [InlineData("CutOff")]
    [InlineData("DirectoryLost")]
    public async Task No_single_renewal_fails(string name)
    {
        const int Renewals = 2000;
        await using SickCluster cluster = await SickCluster.StartAsync();
        await cluster.Processes.RunAsync(async () =>
        {
            await Table[name].CauseAsync(cluster);
            await cluster.ShowsAsync("/readyz", Table[name].Readiness!);

            var log = new OperationLog();
            await using var go = new GoClient(cluster.Urls, SickCluster.Password, log, $"-renewals={Renewals}");
            await log.ExpectSuccessAsync(DateTimeOffset.MinValue, Renewals, "renewal");
        });
    }

    [ExtendedFact]
    public async Task No_put_is_applied_twice_under_repeated_partitions()
    {
        const int Puts = 10_000;
        await using SickCluster cluster = await SickCluster.StartAsync();
        await cluster.Processes.RunAsync(async () =>
        {
            var log = new OperationLog();
            await using var go = new GoClient(cluster.Urls, SickCluster.Password, log, $"-puts={Puts}");
            for (int round = 0; round < 4; round++)
            {
                // The workers wait at the isolated member, so the count grows only if it sends their puts elsewhere.
                await ReachAsync((2000 * round) + 500);
                cluster.Processes.Network.Isolate(cluster.Processes.Members[round % 3].Name);
                await ReachAsync(log.All.Count() + 500);
                cluster.Processes.Network.Heal();
            }

            await go.ExitAsync().WaitAsync(2 * ProcessCluster.Patience);
            await using EtcdClient client = SickCluster.ClientOf(cluster.Victim);
            var keys = (await client.Kv.GetAsync(Client.Kv.KeyRange.Prefix("keys/"))).Kvs;
            Assert.Equal(Puts, log.All.Count());
            Assert.DoesNotContain(keys, static key => key.Version != 1);
            Assert.InRange(log.All.Count(static put => put.Succeeded), Puts - 200, keys.Count);

            Task ReachAsync(int count) => Poll.UntilAsync(
                $"{count} puts",
                ProcessCluster.Patience,
                () => Task.FromResult(log.All.Count() >= Math.Min(count, Puts)));
        });
    }

    [ExtendedFact]
    public async Task The_HAProxy_settings_of_the_manual_move_a_client_away_from_a_sick_member()
    {
        await using SickCluster cluster = await SickCluster.StartAsync();
        string page = await File.ReadAllTextAsync(Path.Join(RepositoryPaths.Root, "docs/guides/production.md"));
        string settings = Regex.Replace(
            Regex.Match(page, "(?s)```haproxy\n(.*?)```").Groups[1].Value,
            @"10\.0\.0\.(\d):2379",
            address => cluster.Processes.Members[int.Parse(address.Groups[1].Value) - 1].Process.Endpoint);
        await using LoadBalancer balancer =
            await LoadBalancer.StartHAProxyAsync(port => settings.Replace(":2379\n", $"127.0.0.1:{port}\n"));
        await cluster.Processes.RunAsync(async () =>
        {
            var log = new OperationLog();
            await using var go = new GoClient([balancer.Endpoint], SickCluster.Password, log);
            await log.StartedAsync(GoClient.Operations);
            ClusterMember first = InUse();
            cluster.Processes.Network.Isolate(first.Name);
            await log.ExpectSuccessAsync(DateTimeOffset.UtcNow + Grace, Successes, GoClient.Operations);

            // A frozen member sends nothing, so only HAProxy can close its connections.
            cluster.Processes.Network.Heal();
            InUse().Process.Pause();
            await log.ExpectSuccessAsync(DateTimeOffset.UtcNow + Grace, Successes, "put", "read", "watch");

            ClusterMember InUse() => cluster.Processes.Members.Single(member =>
                $"{member.Id:x}" == log.All.Last(static c => c is { Name: "put", Succeeded: true }).Detail);
        });
    }

    private static async Task RemoveAsync(SickCluster cluster)
    {
        await using EtcdClient client = SickCluster.ClientOf(cluster.Processes.Members[1]);
        await Poll.UntilAsync("the removal", ProcessCluster.Patience, async () =>
            await client.Cluster.RemoveAsync(cluster.Victim.Id) is not null);
    }

    /// <summary>A member cannot apply a change of the membership that its disk has not stored.</summary>
    private static async Task StallAndChangeMembersAsync(SickCluster cluster)
    {
        await cluster.HangDiskAsync();
        await using EtcdClient client = SickCluster.ClientOf(cluster.Processes.Members[1]);
        var member = (await client.Cluster.ListAsync()).Members[0];
        await client.Cluster.UpdateAsync(member.ID, [.. member.PeerURLs]);
    }

    /// <param name="CauseAsync">Causes the fault.</param>
    /// <param name="Readiness">A text that <c>/readyz</c> shows in the end, or null if the process exits.</param>
    /// <param name="LogLine">A text in the member's log, which proves a fault that has passed.</param>
    private sealed record Row(Func<SickCluster, Task> CauseAsync, string? Readiness, string LogLine = "")
    {
        public bool VictimLeads { get; init; }
    }
}
