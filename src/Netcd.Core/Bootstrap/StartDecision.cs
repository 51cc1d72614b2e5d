using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>Chooses the plan for files that have passed the guards. It is a pure function.</summary>
internal static class StartDecision
{
    /// <exception cref="BootstrapException">The settings contradict each other.</exception>
    public static StartPlan Choose(StartFacts facts, RestartCheck? restart) => facts.State switch
    {
        FileState.Removed => new(StartKind.SetAsideRemoved),
        FileState.Unused => new(StartKind.DiscardUnused),
        FileState.Replacement => new(StartKind.InstallDatabase),
        FileState.NoLog when facts.NeedsPeers =>
            new(facts.Options.AutoRejoin ? StartKind.Rejoin : StartKind.Join) { AsksPeers = true },
        FileState.NoLog when facts.Cluster is { } known => Enter(facts, known),
        FileState.NoLog => Enter(facts, ClusterFormation.Describe(facts.Options)) with { AsksPeers = true },
        _ => facts.Log!.IsEmpty ? WithEmptyWal(facts, facts.Log.Owner) : restart!.Plan,
    };

    /// <summary>Returns the plan after a guard has objected.</summary>
    /// <remarks>A WAL in a directory of its own cannot be moved aside in one step with the other files.</remarks>
    public static StartPlan After(Exception objection, MemberOptions options) => new(
        objection is WalException or BootstrapException { IsOfLoss: true }
            && options is { AutoRejoin: true, WalDirectory: null, ForceNewCluster: false }
                ? StartKind.SetAsideDamaged
                : StartKind.Refuse,
        objection);

    /// <summary>Either the first start was interrupted, or the member has joined and not heard from a leader.</summary>
    private static StartPlan WithEmptyWal(StartFacts facts, WalMetadata owner)
    {
        // A member that has joined knows no member that could report its removal, so --auto-join asks again.
        MemberOptions options = facts.Options;
        bool wasAdded = options.AutoRejoin && ClusterFormation.Describe(options).SelfId != owner.NodeId;
        return wasAdded && options.AutoJoin
            ? facts.Cluster is not { } running ? new(StartKind.Rejoin) { AsksPeers = true }
                : running.Identity == owner ? Enter(facts, running)
                : new(StartKind.AbandonId)
            : wasAdded || !options.IsNewCluster ? new(StartKind.ResumeJoin)
            : Enter(facts, ClusterFormation.Describe(options));
    }

    private static StartPlan Enter(StartFacts facts, FormedCluster cluster)
    {
        StartKind first = facts.HasLegacyKeys ? StartKind.ImportLegacy : StartKind.Bootstrap;
        return new(cluster.Remotes.IsEmpty ? first : StartKind.Join) { Cluster = cluster };
    }
}
