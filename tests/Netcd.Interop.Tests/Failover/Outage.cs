using Netcd.Client;

namespace Netcd.Interop.Tests.Failover;

/// <summary>One row of the failover table.</summary>
/// <param name="CauseAsync">Causes the outage. If it is a temporary one, the task completes at its end.</param>
internal sealed record Outage(Func<SickCluster, Task> CauseAsync)
{
    /// <summary>Every status and condition of a member has a row, except a frozen member and a learner.</summary>
    public static readonly Dictionary<string, Outage> Table = new()
    {
        ["Unconfirmed"] = OwnFault(static c => c.RestartAloneAsync(c.DeleteDirectory), "failed") with
        {
            ControlAsync = StartAloneAsync,
        },
        ["TakingOver"] = OwnFault(
            static c => c.RestartAloneAsync(static () => { }, $"--take-over-from={c.Processes.Members[1].Id:x},1234"),
            "is taking over"),
        ["Starting"] = new(StartAloneAsync) { Readiness = "no leader", IsOfOneMember = true, KeepsWatches = true },
        ["Repairing"] = OwnFault(static c => c.RestartAloneAsync(c.DestroyDatabase), "is repairing"),
        ["Serving"] = new(static _ => Task.CompletedTask) { Readiness = "ok", IsOfOneMember = true },
        ["Divergent"] = OwnFault(static c => c.RestartAsync(() => c.FalsifyValue(staysOut: true)), "different keys"),
        ["DataLost"] = OwnFault(static c => c.RestartAsync(c.DeleteDirectory), readiness: null),
        ["DirectoryLost"] = OwnFault(static c => Task.Run(c.DeleteDirectory), "directory was deleted"),
        ["Removed"] = new(RemoveAsync) { IsOfOneMember = true, Readiness = null },
        ["Stopping"] = new(static c => c.Victim.Process.TerminateAsync()) { IsOfOneMember = true, Readiness = null },
        ["StalledDisk"] = OwnFault(static c => c.HangDiskAsync(), "[-]disk failed"),
        ["StalledDiskThatRefuses"] = OwnFault(StallAndChangeMembersAsync, "disk has stalled") with
        {
            ControlAsync = FreezeAndKillAsync,
        },
        ["DamagedPage"] = OwnFault(static c => c.RestartAsync(c.DamageValue, "--scrub-interval=200ms"), "ok") with
        {
            LogLine = "replaced the damaged database",
        },
        ["DivergentThatRepairs"] = OwnFault(static c => c.RestartAsync(() => c.FalsifyValue(false)), "ok") with
        {
            LogLine = "copy of the majority's",
        },
        ["CutOffFor3s"] = new(static c => c.CutOffAsync(members: 1, seconds: 3)),
        ["CutOffFor20s"] = LongCutOff(),
        ["LeaderCutOffFor20s"] = LongCutOff() with { VictimLeads = true },
        ["QuorumLostFor4s"] = new(static c => c.CutOffAsync(members: 3, seconds: 4)),
        ["QuorumLostFor20s"] = new(static c => c.CutOffAsync(members: 3, seconds: 20)),

        // etcd takes seconds to stop, in which clients reconnect to the previous member. A pause gives both that time.
        ["RollingRestartOfTwo"] = new(static c => c.RestartEachAsync(pauseSeconds: 5)) { Members = 2 },
        ["RollingRestartOfThree"] = new(static c => c.RestartEachAsync(pauseSeconds: 5)),
        ["RollingRestartWithoutPauses"] = new(static c => c.RestartEachAsync(pauseSeconds: 0)),
    };

    /// <summary>Causes the outage of etcd's cluster.</summary>
    public Func<SickCluster, Task> ControlAsync { get; private init; } = CauseAsync;

    /// <summary>Whether the victim closes the connections that it accepts, where a dead one refuses them.</summary>
    public bool IsOwnFault { get; private init; }

    /// <summary>Whether the other members keep their quorum, so that calls can succeed there.</summary>
    public bool IsOfOneMember { get; private init; }

    /// <summary>Whether the victim only lacks a leader, so that it keeps its watches, as etcd does.</summary>
    public bool KeepsWatches { get; private init; }

    /// <summary>How long one member has been affected when <see cref="CauseAsync"/> completes.</summary>
    public TimeSpan Duration { get; private init; }

    /// <summary>A text that the victim's <c>/readyz</c> shows in the end, or null if the process exits.</summary>
    public string? Readiness { get; private init; } = "ok";

    /// <summary>A text in the victim's log, which proves a fault that has passed.</summary>
    public string LogLine { get; private init; } = "";

    public bool VictimLeads { get; private init; }

    public int Members { get; private init; } = 3;

    /// <summary>The member is to look dead, so a dead one is the control. etcd misses most such faults.</summary>
    private static Outage OwnFault(Func<SickCluster, Task> causeAsync, string? readiness) => new(causeAsync)
    {
        ControlAsync = static c => c.Victim.Process.KillAsync(),
        IsOwnFault = true,
        IsOfOneMember = true,
        Readiness = readiness,
    };

    private static Outage LongCutOff() => new(static c => c.CutOffAsync(members: 1, seconds: 20))
    {
        Duration = TimeSpan.FromSeconds(20),
        IsOfOneMember = true,
        KeepsWatches = true,
    };

    /// <summary>Calls wait at a stalled member until it gives up, so they must also wait at its control.</summary>
    private static async Task FreezeAndKillAsync(SickCluster cluster)
    {
        cluster.Victim.Process.Pause();
        await Task.Delay(TimeSpan.FromSeconds(2));
        await cluster.Victim.Process.KillAsync();
    }

    private static Task StartAloneAsync(SickCluster cluster) => cluster.RestartAloneAsync(static () => { });

    private static async Task RemoveAsync(SickCluster cluster)
    {
        await using EtcdClient client = SickCluster.ClientOf(cluster.Processes.Members[1], password: "");
        await Poll.UntilAsync("the removal", ProcessCluster.Patience, async () =>
            await client.Cluster.RemoveAsync(cluster.Victim.Id) is not null);
    }

    /// <summary>A member cannot apply a change of the membership that its disk has not stored.</summary>
    private static async Task StallAndChangeMembersAsync(SickCluster cluster)
    {
        await cluster.HangDiskAsync();
        await using EtcdClient client = SickCluster.ClientOf(cluster.Processes.Members[1], password: "");
        var member = (await client.Cluster.ListAsync()).Members[0];
        await client.Cluster.UpdateAsync(member.ID, [.. member.PeerURLs]);
    }
}
