using Netcd.Core.Bootstrap;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Host.Offline;

/// <summary>Compares what is left of a cluster, and makes a database of the most complete log. The survivors are only read.</summary>
internal sealed class ClusterRecovery
{
    /// <summary>Picks the best.</summary>
    /// <exception cref="OfflineException">None can be used, or they have different histories.</exception>
    public ClusterRecovery(IReadOnlyList<Survivor> survivors)
    {
        Survivor[] readable = [.. survivors.Where(static survivor => survivor.Problem.Length == 0)];
        RequireOneHistory(readable);
        HashSet<ulong> removed = [.. readable.SelectMany(static survivor => survivor.Removed)];
        Survivors = [.. survivors.Select(s =>
            s.Problem.Length == 0 && removed.Contains(s.Identity.NodeId) ? s.AsRemoved() : s)];
        Survivor[] sound = [.. Survivors.Where(static survivor => survivor.Problem.Length == 0)];
        Best = sound.MaxBy(static survivor => (survivor.Last, survivor.CommitIndex, survivor.Identity.NodeId))
            ?? throw new OfflineException(
                $"no directory can be used ({Survivors[0].Directory}: {Survivors[0].Problem}); restore a backup"
                + string.Concat(survivors.SelectMany(static s => s.Doubts).Select(static doubt => "\n" + doubt)));
        RequireAgreement(sound);
        Doubts =
        [
            .. survivors.SelectMany(static survivor => survivor.Doubts),
            .. Survivors.Where(s => s is { Problem.Length: > 0, History: { } own } && !Best.History!.Contains(own))
                .Select(s => $"{s.Directory} may have writes that {Best.Directory} lacks."),
        ];

        // A write is acknowledged by a quorum. If the missing voters are none, one of the survivors has it.
        ulong[] witnesses = [.. sound.Where(static s => s.HasHistory).Select(static s => s.Identity.NodeId)];
        IsInEveryQuorum = Best.Configurations.All(voters =>
            voters.Count > 0 && voters.Except(witnesses).Count() < ReconfigurationGuard.Quorum(voters.Count));

        // Half of the voters is not enough, because the other half can take over without leaving a trace here.
        IsComplete = Best.Configurations.All(voters =>
            Doubts.Count == 0 && voters.Intersect(witnesses).Count() >= ReconfigurationGuard.Quorum(voters.Count));
        Missing = [.. Best.Members.Select(static m => m.Id).Union(Best.Configurations[^1]).Except(witnesses)];
    }

    /// <summary>All that were named.</summary>
    public IReadOnlyList<Survivor> Survivors { get; }

    /// <summary>The one that raft would elect.</summary>
    public Survivor Best { get; }

    /// <summary>
    /// Whether <see cref="Best"/> has every acknowledged write, provided that no directory is an old copy and that no
    /// missing minority was forced to continue alone.
    /// </summary>
    public bool IsComplete { get; }

    /// <summary>Whether the missing members cannot have acknowledged a write without an operator's help.</summary>
    internal bool IsInEveryQuorum { get; }

    /// <summary>The members without a usable directory.</summary>
    internal IReadOnlyList<ulong> Missing { get; }

    /// <summary>The signs of writes that <see cref="Best"/> lacks, as sentences.</summary>
    internal IReadOnlyList<string> Doubts { get; }

    /// <summary>Applies the whole log of the best to a copy of its database: entries that it does not know to be committed may have been acknowledged too.</summary>
    /// <param name="world">Holds the files and runs the member.</param>
    /// <param name="path">The file to make. After a failure the caller deletes its folder.</param>
    /// <param name="progress">Told how many entries of how many are applied; may throw to give up.</param>
    /// <exception cref="OfflineException">The log cannot be applied, or holds keys of the v2 API.</exception>
    /// <exception cref="IOException">Reading or writing failed.</exception>
    public RestoreFacts WriteDatabase(IToolWorld world, string path, Action<long, long>? progress = null)
    {
        EtcdMember member = WalReplay.Run(world, Best.Directory + "/member", Best.Last.Index, path, progress);
        if (member.V2.Store.View.HoldsKeys)
        {
            throw new OfflineException(
                $"a new cluster would lose the v2 keys; instead, start the member in {Best.Directory} once with "
                + "--force-new-cluster");
        }

        return new RestoreFacts { Revision = member.Store.CurrentRevision };
    }

    private static void RequireOneHistory(Survivor[] survivors)
    {
        if (survivors.DistinctBy(static s => s.Identity.ClusterId).ToArray() is [var one, var other, ..])
        {
            throw new OfflineException(
                $"{one.Directory} and {other.Directory} belong to different clusters; pass only directories from the "
                + "same cluster");
        }

        if (survivors.Where(static s => s.BootstrapId != 0).DistinctBy(static s => s.BootstrapId).ToArray()
            is [var first, var second, ..])
        {
            throw new OfflineException(
                $"{first.Directory} and {second.Directory} have the same cluster ID, but were bootstrapped separately "
                + "and hold different data; pass only directories from the same bootstrap");
        }
    }

    private void RequireAgreement(Survivor[] sound)
    {
        ILookup<bool, string> differs = sound.ToLookup(
            s => s.HasHistory && Best.History!.Lacks(s.History!, s.CommitIndex),
            static s => $"{s.Directory} (committed up to entry {s.CommitIndex})");
        if (differs[true].Any())
        {
            throw new OfflineException(
                $"the committed writes of {string.Join(", ", differs[true])} contradict those of "
                + $"{string.Join(", ", differs[false])}. This happens if members are rolled back to an earlier disk "
                + "image, and each side may have the only copy of some writes. Keep all directories, and pass only "
                + "those of one side. To get keys from the other side, recover it into another directory and use "
                + "`etcdctl export --from`");
        }
    }
}
