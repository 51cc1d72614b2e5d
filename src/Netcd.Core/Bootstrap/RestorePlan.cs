using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;

namespace Netcd.Core.Bootstrap;

/// <summary>How a cluster continues from old data. Every member computes the same plan from the same facts.</summary>
/// <param name="Bump">The amount by which the revision is raised. With 0, revisions and history are kept.</param>
/// <param name="TokenSuffix">Extends the cluster token, so that members with other data refuse this one.</param>
/// <param name="Warnings">Sentences for the operator.</param>
internal sealed record RestorePlan(ulong Bump, string TokenSuffix, string[] Warnings)
{
    // This is what etcd's manual recommends. A thousand writes per second take eleven days to use it up.
    private const ulong Step = 1_000_000_000;

    /// <summary>Makes the plan.</summary>
    /// <param name="facts">What the source has found.</param>
    /// <param name="requested">The bump that the operator has asked for, if any.</param>
    public static RestorePlan For(RestoreFacts facts, ulong? requested = null)
    {
        // Earlier restores are skipped in whole steps, so that all members agree while a backup grows.
        ulong missing = (ulong)Math.Max(0, facts.UsedRevision - Math.Max(1, facts.Revision));
        ulong bump = requested
            ?? (facts.IsComplete || facts.IsKubernetes == false ? 0 : (((missing + (Step / 2)) / Step) + 1) * Step);

        // An unchanged snapshot gets the IDs of etcd's tool, which drops the v2 keys.
        string suffix = (facts.Origin == "" && bump == 0 ? "" : $"/{facts.Origin}/{bump}")
            + (facts.HasV2Keys ? "/v2" : "");
        string?[] warnings =
        [
            requested is null && bump > 0
                ? $"The revision was raised by {bump} and the history was marked as compacted, so that clients read "
                    + "their keys again. Restore all members in the same way. --bump-revision=0 keeps both."
                : null,
            missing > 0 && bump <= missing ? Reuse($"the cluster had already reached revision {facts.UsedRevision}")
            : facts is { IsComplete: false, UsedRevision: 0, IsKubernetes: null } && bump == 0
                ? Reuse("clients may have seen later revisions")
                : null,
            facts.LosesPeers
                ? "Warning: the data comes from a cluster of several members, but is restored as a single member at "
                    + "localhost:2380. Members that are restored in this way form separate clusters, of which only "
                    + "one starts. For one cluster, restore each member again with its --name and "
                    + "--initial-advertise-peer-urls, and with the same --initial-cluster."
                : null,
        ];
        return new RestorePlan(bump, suffix, [.. warnings.OfType<string>()]);
    }

    /// <summary>Raises the revision of a store that is not open, and marks its history as compacted.</summary>
    /// <remarks>A store continues at the revision of its last compaction if it has no later record.</remarks>
    public static void Raise(IBackendWriter database, long revision) =>
        database.Put(BucketId.Meta, CompactionMeta.Scheduled, CompactionMeta.Encode(revision));

    private static string Reuse(string evidence) =>
        $"Warning: {evidence}, and the new cluster will use such revisions again. Watches would miss changes, and "
        + "comparisons could succeed against values that their clients never read. If you have such clients, delete "
        + "the new data directory and restore every member again without --bump-revision.";
}
