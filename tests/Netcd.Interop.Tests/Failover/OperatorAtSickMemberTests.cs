using Netcd.Client;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Failover;

/// <summary>What an operator can still do at a member that has no leader, or that has a fault of its own.</summary>
public sealed class OperatorAtSickMemberTests
{
    private const string Patient = "--command-timeout=1m";

    [ExtendedFact]
    public async Task Without_a_quorum_a_member_does_what_etcd_does()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [NetcdServer.Tools, NetcdServer.Tools],
            Arguments = static _ => ["--enable-v2"],
        });
        await cluster.RunAsync(async () =>
        {
            (EtcdProcess alone, ClusterMember other) = (cluster.Members[0].Process, cluster.Members[1]);
            var ctl = new Ctl(RealEtcd.V35.Etcdctl, alone.Endpoint);
            using var http = new HttpClient { BaseAddress = new Uri(alone.ClientUrl) };
            using var folder = new TempFolder();
            Assert.Equal(0, ctl.Run("put", "k", "before", Patient).ExitCode);
            (await http.PutAsync("/v2/keys/k?value=before", null)).EnsureSuccessStatusCode();
            using HttpResponseMessage v2Watch =
                await http.GetAsync("/v2/keys/k?wait=true", HttpCompletionOption.ResponseHeadersRead);
            await other.Process.KillAsync();

            using HttpResponseMessage timedOut = await http.PutAsync("/v2/keys/other?value=lost", null);
            Assert.Contains("\"errorCode\":300", await timedOut.Content.ReadAsStringAsync());
            using HttpResponseMessage again = await http.PutAsync("/v2/keys/other?value=lost", null);
            Assert.True(again.Headers.ConnectionClose);
            Assert.Contains("before", await http.GetStringAsync("/v2/keys/k"));
            Assert.Equal("k\nbefore\n", ctl.Run("get", "k", "--consistency=s", Patient).StdoutText);
            Assert.Contains("no leader", ctl.Run("endpoint", "status", Patient).StdoutText);
            Assert.Equal(0, ctl.Run("endpoint", "hashkv", Patient).ExitCode);
            Assert.Equal(0, ctl.Run("snapshot", "save", folder["db"]).ExitCode);
            Assert.Contains("(etcdserver: no leader)", ctl.Run("watch", "k").StderrText);
            Assert.Contains("deadline exceeded", ctl.Run("put", "k", "lost").StderrText);

            // etcdctl 3.5 asks for a linearizable list, which etcd cannot serve either.
            Assert.Contains(other.Name, alone.Ctl(RealEtcd.V34, "member", "list", Patient).StdoutText);

            await using EtcdClient client = SickCluster.ClientOf(cluster.Members[0], password: "");
            Task write = client.Kv.PutAsync("k", "after");
            await other.RestartAsync();
            await write;
            Assert.Equal(2, (await client.Kv.GetAsync("k")).Kvs[0].Version);
            (await http.PutAsync("/v2/keys/k?value=after", null)).EnsureSuccessStatusCode();
            Assert.Contains("after", await Soon.Async(v2Watch.Content.ReadAsStringAsync()));
        });
    }

    [ExtendedTheory]
    [InlineData("directory was deleted")]
    [InlineData("different keys")]
    public async Task A_member_with_a_fault_looks_dead_to_all_but_our_own_tools(string fault)
    {
        await using SickCluster cluster = await SickCluster.StartAsync();
        await cluster.Processes.RunAsync(async () =>
        {
            await (fault == "different keys"
                ? cluster.RestartAsync(() => cluster.FalsifyValue(staysOut: true))
                : Task.Run(cluster.DeleteDirectory));
            await cluster.ShowsAsync("/readyz", fault);
            string[] login = [$"--user=root:{SickCluster.Password}", "--dial-timeout=1m", Patient];
            var alone = new Ctl(NetcdServer.Tools.Etcdctl, cluster.Victim.Process.Endpoint);
            var all = new Ctl(RealEtcd.V35.Etcdctl, string.Join(',', cluster.Urls));
            using var folder = new TempFolder();

            Assert.Equal(0, alone.Run(["snapshot", "save", folder["db"], "--consistency=s", .. login]).ExitCode);
            Assert.Equal(0, alone.Run(["endpoint", "status", .. login]).ExitCode);
            Assert.Contains(fault, alone.Run(["put", "k", "v", .. login]).StderrText);
            var upstream = new Ctl(RealEtcd.V35.Etcdctl, cluster.Victim.Process.Endpoint);
            Assert.NotEqual(0, upstream.Run("endpoint", "status", "--command-timeout=1s").ExitCode);
            using var http = new HttpClient { BaseAddress = new Uri(cluster.Victim.Process.ClientUrl) };
            using var put = new StringContent("""{"key":"aw=="}""");
            await Assert.ThrowsAsync<HttpRequestException>(() => http.PostAsync("/v3/kv/put", put));
            for (int i = 0; i < 6; i++)
            {
                Assert.Equal(0, all.Run(["put", "k", "v", .. login]).ExitCode);
                CommandResult watch = all.RunUntilLines(["watch", "marked", "--rev=1", .. login], 3, null);
                Assert.Contains("the right value", watch.StdoutText);
            }
        });
    }
}
