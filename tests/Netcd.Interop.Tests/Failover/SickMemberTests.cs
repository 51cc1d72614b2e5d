using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Interop.Tests.Clients;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Failover;

/// <summary>etcd's Go client uses three members with authentication, of which one cannot serve.</summary>
public sealed class SickMemberTests
{
    private const int Successes = 30;
    private const string Login = $"-password={SickCluster.Password}";

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);
    private static readonly string[] Operations = ["go/put", "go/read", "go/renewal", "go/watch"];

    [ExtendedTheory]
    [InlineData("CutOff")]
    [InlineData("DirectoryLost")]
    public async Task No_login_of_a_new_client_fails(string name)
    {
        const int Logins = 150;
        await using SickCluster cluster = await SickCluster.StartAsync();
        await cluster.Processes.RunAsync(async () =>
        {
            await MakeSickAsync(cluster, name);

            var log = new OperationLog();
            await using var go = ClientProgram.Go(log, cluster.Urls, Login, $"-logins={Logins}");
            await log.ExpectSuccessAsync(DateTimeOffset.MinValue, Logins, "go/login");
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
            await MakeSickAsync(cluster, name);

            var log = new OperationLog();
            await using var go = ClientProgram.Go(log, cluster.Urls, Login, $"-renewals={Renewals}");
            await log.ExpectSuccessAsync(DateTimeOffset.MinValue, Renewals, "go/renewal");
        });
    }

    /// <summary>An API server with one endpoint relies on this, as it does at etcd.</summary>
    [ExtendedFact]
    public async Task A_write_without_another_endpoint_waits_beyond_the_timeout_of_a_proposal()
    {
        await using SickCluster cluster = await SickCluster.StartAsync(NetcdServer.Tools, 3, victimLeads: false);
        await cluster.Processes.RunAsync(async () =>
        {
            Task outage = cluster.CutOffAsync(members: 1, seconds: 16);
            await cluster.ShowsAsync("/readyz", "no leader");
            CommandResult put = await Task.Run(
                () => cluster.Victim.Process.Ctl(RealEtcd.V35, "--command-timeout=28s", "put", "late", "v"));
            await outage;
            Assert.True(put.ExitCode == 0, put.StderrText);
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
            await using var go = ClientProgram.Go(log, cluster.Urls, Login, $"-puts={Puts}");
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
            await using var go = ClientProgram.Go(log, [balancer.Endpoint], Login);
            await log.StartedAsync(Operations);
            ClusterMember first = InUse();
            cluster.Processes.Network.Isolate(first.Name);
            await log.ExpectSuccessAsync(DateTimeOffset.UtcNow + Grace, Successes, Operations);

            // A frozen member sends nothing, so only HAProxy can close its connections.
            cluster.Processes.Network.Heal();
            InUse().Process.Pause();
            await log.ExpectSuccessAsync(DateTimeOffset.UtcNow + Grace, Successes, "go/put", "go/read", "go/watch");

            ClusterMember InUse() => cluster.Processes.Members.Single(member =>
                $"{member.Id:x}" == log.All.Last(static c => c is { Name: "go/put", Succeeded: true }).Detail);
        });
    }

    private static async Task MakeSickAsync(SickCluster cluster, string fault)
    {
        if (fault == "CutOff")
        {
            cluster.Processes.Network.Isolate(cluster.Victim.Name);
        }
        else
        {
            cluster.DeleteDirectory();
        }

        await cluster.ShowsAsync("/readyz", fault == "CutOff" ? "no leader" : "directory was deleted");
    }
}
