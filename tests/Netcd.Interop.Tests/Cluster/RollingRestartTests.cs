using Google.Protobuf;
using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Cluster;

/// <summary>A roll keeps the quorum if it waits for <c>member can-stop</c>, and loses it otherwise.</summary>
public sealed class RollingRestartTests
{
    [ExtendedTheory]
    [InlineData("subject", "slow")]
    [InlineData("subject", "behind")]
    [InlineData("subject", "cut off")]
    [InlineData("subject", "down")]
    [InlineData("subject", "cut off from the other follower")]
    [InlineData("3.5", "behind")]
    public async Task Only_a_roll_that_waits_keeps_the_quorum(string kind, string fault)
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(
            new ClusterOptions { Kinds = Subject.Kinds($"{kind} {kind} {kind}"), HasRelays = true });
        await cluster.RunAsync(async () =>
        {
            Assert.True(await RollAsync(cluster, fault, waits: true), "The roll lost the quorum although it waited.");
            Assert.False(await RollAsync(cluster, fault, waits: false), "The fault does not endanger the quorum.");
        });
    }

    /// <summary>Restarts each member, and returns whether the others could write during every stop.</summary>
    private static async Task<bool> RollAsync(ProcessCluster cluster, string fault, bool waits)
    {
        await cluster.HealthyAsync();
        ClusterMember leader = await cluster.LeaderAsync();
        ClusterMember[] followers = [.. cluster.Members.Where(member => member != leader)];
        (ClusterMember sick, ClusterMember sound) = (followers[0], followers[1]);
        await BreakAsync(cluster, fault, sick, sound, leader);

        // The first member is one that the cluster cannot do without.
        ClusterMember[] order = fault.EndsWith("follower", StringComparison.Ordinal)
            ? [leader, sound, sick]
            : [sound, leader, sick];
        foreach (ClusterMember member in order)
        {
            // The fault lasts until the command has refused, as if somebody repaired it then.
            if (waits && await CanStopAsync(cluster, member) != 0)
            {
                cluster.Network.Heal();
                await Task.WhenAll(
                    cluster.Members.Where(static m => !m.IsRunning).Select(static m => m.RestartAsync()));
                await Poll.UntilAsync("the permission to stop", ProcessCluster.Patience, async () =>
                    await CanStopAsync(cluster, member, "--wait", "--command-timeout=20s") == 0);
            }

            await member.Process.KillAsync();
            if (!await CanWriteAsync(cluster, waits ? ProcessCluster.Patience : TimeSpan.FromSeconds(4)))
            {
                return false;
            }

            await member.RestartAsync();
        }

        return true;
    }

    private static async Task BreakAsync(
        ProcessCluster cluster, string fault, ClusterMember sick, ClusterMember sound, ClusterMember leader)
    {
        switch (fault)
        {
            case "slow":
                cluster.Network[leader.Name, sick.Name].Slow(TimeSpan.FromSeconds(8), TimeSpan.Zero);
                cluster.Network[sound.Name, sick.Name].Slow(TimeSpan.FromSeconds(8), TimeSpan.Zero);
                break;
            case "behind":
                cluster.Network[leader.Name, sick.Name].Cut();
                cluster.Network[sound.Name, sick.Name].Cut();
                await PutAsync(leader, ProcessCluster.Patience);
                break;
            case "cut off":
                cluster.Network.Isolate(sick.Name);
                break;
            case "down":
                await sick.Process.KillAsync();
                break;
            default:
                cluster.Network.Cut(sick.Name, sound.Name);
                break;
        }
    }

    private static Task<int> CanStopAsync(ProcessCluster cluster, ClusterMember member, params string[] flags) =>
        Task.Factory.StartNew(
            () => OwnCtl.RunHere(
                ["member", "can-stop", member.Name, .. flags], null,
                string.Join(',', cluster.Members.Select(static m => m.Process.ClientUrl)), "3").ExitCode,
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static async Task<bool> CanWriteAsync(ProcessCluster cluster, TimeSpan limit)
    {
        using var ended = new CancellationTokenSource(limit);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!ended.IsCancellationRequested && await pace.WaitForNextTickAsync())
        {
            bool[] written = await Task.WhenAll(cluster.Running.Select(m => PutAsync(m, TimeSpan.FromSeconds(1))));
            if (written.Contains(true))
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<bool> PutAsync(ClusterMember member, TimeSpan limit)
    {
        try
        {
            await member.CallAsync(
                "KV/Put", new PutRequest { Key = ByteString.CopyFrom(1) }, PutResponse.Parser, limit);
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
