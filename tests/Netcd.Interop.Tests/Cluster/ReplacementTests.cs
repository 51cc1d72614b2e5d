using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Cluster;

/// <summary><c>etcdctl member replace</c>: one command instead of a runbook.</summary>
public sealed class ReplacementTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [ExtendedTheory]
    [InlineData("netcd")]
    [InlineData("3.5")]
    public async Task A_member_that_lost_its_disk_is_replaced_at_its_own_address(string kind)
    {
        await using ProcessCluster cluster = await StartAsync(kind);
        await cluster.RunAsync(async () =>
        {
            ClusterMember leader = await cluster.LeaderAsync();
            ClusterMember lost = cluster.Members.First(m => m != leader);
            Ctl ctl = NetcdCtl(leader);
            Assert.Equal("OK\n", ctl.Run("put", "k", "v").StdoutText);

            CommandResult refused = ctl.Run("member", "replace", lost.Name);
            Assert.Equal(1, refused.ExitCode);
            Assert.Contains("is still running. Stop it first", refused.StderrText, StringComparison.Ordinal);

            await lost.Process.KillAsync();
            Task<CommandResult> replacing = Task.Run(() => ctl.Run("member", "replace", lost.Name));
            await using EtcdProcess next = await JoinAsync(cluster, leader, lost.Kind, lost.Name, lost.Process);
            CommandResult replaced = await replacing;
            Assert.True(replaced.ExitCode == 0, replaced.StderrText);
            Assert.Contains($"ETCD_NAME=\"{lost.Name}\"", replaced.StdoutText, StringComparison.Ordinal);
            Assert.Equal("v\n", next.Ctl(Tools(leader), "get", "k", "--print-value-only").StdoutText);
            Member[] members = await MembersAsync(leader);
            Assert.Equal((3, 0), (members.Length, members.Count(static m => m.IsLearner)));
        });
    }

    [ExtendedFact]
    public async Task A_leader_that_moves_hands_over_and_an_interrupted_replacement_goes_on()
    {
        await using ProcessCluster cluster = await StartAsync("netcd");
        await cluster.RunAsync(async () =>
        {
            ClusterMember leader = await cluster.LeaderAsync();
            ClusterMember other = cluster.Members.First(m => m != leader);
            int[] ports = FreePorts.Take(2, leader.Process.Endpoint.Split(':')[0]);
            string url = $"http://{leader.Process.Endpoint.Split(':')[0]}:{ports[1]}";
            Ctl ctl = NetcdCtl(other);
            string[] command = ["member", "replace", leader.Name, "--name=new", $"--peer-urls={url}"];
            string[] begun = ctl.RunUntilLines(command, 6, null).StdoutText.Split('\n');
            Assert.Equal("ETCD_NAME=\"new\"", begun[2]);

            Task<CommandResult> replacing = Task.Run(() => ctl.Run(command));
            string host = leader.Process.Endpoint.Split(':')[0];
            var address = new EtcdOptions { Host = host, Ports = (ports[0], ports[1]) };
            await using EtcdProcess next =
                await JoinAsync(cluster, other, leader.Kind, "new", EtcdProcess.Prepare(leader.Kind.Etcd, address));
            CommandResult replaced = await replacing;
            Assert.True(replaced.ExitCode == 0, replaced.StderrText);
            Assert.Equal(0, await leader.Process.ExitAsync());
            Member[] members = await MembersAsync(other);
            Assert.Equal(3, members.Length);
            Assert.DoesNotContain(members, m => m.Name == leader.Name || m.IsLearner);
        });
    }

    private static Task<ProcessCluster> StartAsync(string kind) =>
        ProcessCluster.StartAsync(new ClusterOptions { Kinds = [.. Enumerable.Repeat(kind == "netcd" ? Subject.Kind : RealEtcd.V35, 3)] });

    private static Toolset Tools(ClusterMember member) => member.Kind with { Etcdctl = OwnCtl.Path };

    private static Ctl NetcdCtl(ClusterMember member) => new(OwnCtl.Path, member.Process.Endpoint);

    private static async Task<Member[]> MembersAsync(ClusterMember member) =>
        [.. (await member.CallAsync("Cluster/MemberList", new MemberListRequest(), MemberListResponse.Parser)).Members];

    /// <summary>Starts the new member with an empty directory as soon as the cluster knows of it, at the address of a process that does not run.</summary>
    private static async Task<EtcdProcess> JoinAsync(
        ProcessCluster cluster, ClusterMember through, Toolset kind, string name, EtcdProcess address)
    {
        Member[] members = await Poll.UntilAsync<Member[]>("a learner", Patience, async () =>
            await MembersAsync(through) is var all && all.Any(m => m.IsLearner && m.PeerURLs.Contains(address.PeerUrl)) ? all : null);
        await cluster.ReadyToJoinAsync(kind, members.Single(static m => m.IsLearner).ID, members);
        string initial = string.Join(',', members.Select(m => $"{(m.Name.Length > 0 ? m.Name : name)}={m.PeerURLs[0]}"));
        return await EtcdProcess.StartAsync(kind.Etcd, new EtcdOptions
        {
            Name = name,
            Host = address.Endpoint.Split(':')[0],
            Ports = (int.Parse(address.Endpoint.Split(':')[1], null), int.Parse(address.PeerUrl.Split(':')[2], null)),
            InitialCluster = initial,
            IsJoining = true,
            EmulatedVersion = null,
        });
    }
}
