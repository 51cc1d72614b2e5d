using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Interop.Tests.Cluster;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>A lost disk and a lost quorum, with real processes.</summary>
public sealed class HealingTests
{
    [ExtendedFact]
    public async Task A_member_with_an_empty_disk_gets_data_and_vote_back_by_itself()
    {
        await using ProcessCluster cluster = await StartAsync("subject", "--auto-rejoin", "--auto-promote-learners");
        await cluster.RunAsync(async () =>
        {
            ClusterMember leader = await cluster.LeaderAsync();
            ClusterMember lost = cluster.Members.First(member => member != leader);
            ulong oldId = (await lost.StatusAsync()).Header.MemberId;
            await using var client = new EtcdClient(leader.Process.Endpoint);
            await client.Kv.PutAsync("k", "v");
            await lost.Process.KillAsync();
            Directory.Delete(lost.Process.DataDirectory, recursive: true);
            await lost.RestartAsync();

            await Poll.UntilAsync("a vote", ProcessCluster.Patience, async () => !(await lost.StatusAsync()).IsLearner);
            await using var again = new EtcdClient(lost.Process.Endpoint);
            Assert.Single((await again.Kv.GetAsync("k")).Kvs);
            Assert.Equal([true, true, true], (await again.Cluster.ListAsync()).Members.Select(member => member.ID != oldId));
        });
    }

    [ExtendedFact]
    public async Task Nobody_is_replaced_unless_it_is_allowed_and_the_member_is_gone()
    {
        using var http = new HttpClient();
        foreach ((string flag, string refusal) in new[] { ("--auto-rejoin=false", "runs without --auto-rejoin"), ("--auto-rejoin", "may still be running") })
        {
            await using ProcessCluster cluster = await StartAsync("subject", flag);
            ClusterMember leader = await cluster.LeaderAsync();
            ClusterMember other = cluster.Members.First(member => member != leader);
            await using var client = new EtcdClient(other.Process.Endpoint);
            ulong id = (await client.Kv.PutAsync("k", "v")).Header.MemberId;
            using HttpResponseMessage answer = await http.PostAsync($"{leader.Process.PeerUrl}/members/rejoin/{id:x}", new StringContent(other.Process.PeerUrl));
            Assert.Contains(refusal, await answer.Content.ReadAsStringAsync());
        }
    }

    [ExtendedTheory]
    [InlineData("subject")]
    [InlineData("3.5")]
    public async Task Two_directories_of_three_bring_every_acknowledged_write_back(string kind)
    {
        await using ProcessCluster cluster = await StartAsync(kind);
        ClusterMember leader = await cluster.LeaderAsync();
        EtcdProcess[] followers = [.. cluster.Members.Where(member => member != leader).Select(static member => member.Process)];
        (string behind, string best) = (followers[0].DataDirectory, followers[1].DataDirectory);

        // Until its first commit the database lists no voters, and `recover` cannot tell that nothing is lost.
        await using (var follower = new EtcdClient(followers[1].Endpoint))
        {
            await follower.Maintenance.DefragmentAsync();
        }

        await followers[0].KillAsync();
        await using var client = new EtcdClient(leader.Process.Endpoint);
        ulong oldCluster = (await Task.WhenAll(Enumerable.Range(0, 100).Select(i => client.Kv.PutAsync($"k{i}", "v"))))[0].Header.ClusterId;
        await Task.WhenAll(followers[1].KillAsync(), leader.Process.KillAsync());

        Assert.Contains("may be lost", OwnUtl.Run("recover", behind).StdoutText);
        using var folder = new TempFolder();
        Assert.Equal(0, OwnUtl.Run("recover", behind, "--data-dir", folder["partial"]).ExitCode);
        Assert.Contains("compacted at 1000000", OwnUtl.Run("verify", "--data-dir", folder["partial"]).StdoutText);
        var untouched = DirectoryDigest.Of(best);
        CommandResult recovered = OwnUtl.Run("recover", behind, best, "--data-dir", folder["new"]);
        Assert.True(recovered.ExitCode == 0, recovered.StderrText);
        Assert.Contains($"The most up-to-date directory is {best}.\nThese members have every", recovered.StdoutText);

        // Directories that look complete may be old copies.
        Assert.Contains("compacted at 1000000", OwnUtl.Run("verify", "--data-dir", folder["new"]).StdoutText);
        string[] keep = ["recover", behind, best, "--bump-revision=0"];
        Assert.Equal(0, OwnUtl.Run([.. keep, "--data-dir", folder["kept"]]).ExitCode);
        Assert.Contains("revision 101,", OwnUtl.Run("verify", "--data-dir", folder["kept"]).StdoutText);
        Assert.Equal(untouched, DirectoryDigest.Of(best));

        await using EtcdProcess server = await EtcdProcess.StartAsync(Subject.Named(kind).Etcd, new EtcdOptions { DataDirectory = folder["new"] });
        await using var again = new EtcdClient(server.Endpoint);
        Assert.Equal(100, (await again.Kv.GetAsync(KeyRange.All)).Count);
        Assert.NotEqual(oldCluster, (await again.Kv.PutAsync("k", "v")).Header.ClusterId);
    }

    private static Task<ProcessCluster> StartAsync(string kind, params string[] flags) =>
        ProcessCluster.StartAsync(new ClusterOptions { Kinds = [.. Enumerable.Repeat(Subject.Named(kind), 3)], Arguments = _ => flags });
}
