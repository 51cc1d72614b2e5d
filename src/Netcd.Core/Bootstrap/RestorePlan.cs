using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;

namespace Netcd.Core.Bootstrap;

/// <summary>How a cluster continues from old data. Every member computes the same plan from the same facts.</summary>
/// <param name="Bump">The amount by which the revision is raised. With 0, revisions and history are kept.</param>
/// <param name="FollowsClock">Whether the cluster then continues at the <see cref="RevisionClock"/>.</param>
/// <param name="TokenSuffix">Extends the cluster token, so that members with other data refuse this one.</param>
/// <param name="Warnings">Sentences for the operator.</param>
internal sealed record RestorePlan(ulong Bump, bool FollowsClock, string TokenSuffix, string[] Warnings)
{
    // Nothing in a stopped member's files shows what happened after they were copied.
    private const string OldCopies =
        "If these directories are old copies, or a cluster has already continued from them, clients have seen later "
        + "revisions. In that case, delete the new data directory, and restore the most up-to-date one with "
        + "`etcdutl snapshot restore DIR/member/snap/db --skip-hash-check`, which raises the revision.";

    /// <summary>Makes the plan.</summary>
    /// <param name="facts">What the source has found.</param>
    /// <param name="requested">The bump that the operator has asked for, if any.</param>
    public static RestorePlan For(RestoreFacts facts, ulong? requested = null)
    {
        bool followsClock = requested is null && !facts.IsComplete;
        ulong bump = followsClock ? (ulong)DefaultBump(facts) : requested ?? 0;

        // An unchanged snapshot gets the IDs of etcd's tool, which drops the v2 keys.
        string suffix = (facts.Origin == "" && bump == 0 ? "" : $"/{facts.Origin}/{bump}")
            + (facts.HasV2Keys ? "/v2" : "");
        ulong missing = (ulong)Math.Max(0, facts.UsedRevision - Math.Max(1, facts.Revision));
        string?[] warnings =
        [
            followsClock
                ? "The revision was raised and the history was marked as compacted, so that clients read their keys "
                    + "again. Restore all members in the same way. --bump-revision=0 keeps both."
            : bump == 0 ? "The revisions and the history were kept."
            : null,
            followsClock || (facts.IsComplete && requested is not null) ? null
            : facts.IsComplete ? OldCopies
            : missing > 0 && bump <= missing ? Reuse($"the cluster had already reached revision {facts.UsedRevision}")
            : facts.UsedRevision == 0 && bump == 0 ? Reuse("clients may have seen later revisions")
            : null,
            facts.LosesPeers
                ? "Warning: the data comes from a cluster of several members, but is restored as a single member at "
                    + "localhost:2380. Members that are restored in this way form separate clusters, of which only "
                    + "one starts. For one cluster, restore each member again with its --name and "
                    + "--initial-advertise-peer-urls, and with the same --initial-cluster."
                : null,
        ];
        return new RestorePlan(bump, followsClock, suffix, [.. warnings.OfType<string>()]);
    }

    /// <summary>Raises the revision of a store that is not open, and marks its history as compacted.</summary>
    /// <remarks>A store continues at the revision of its last compaction if it has no later record.</remarks>
    public static void Raise(IBackendWriter database, long revision) =>
        database.Put(BucketId.Meta, CompactionMeta.Scheduled, CompactionMeta.Encode(revision));

    /// <summary>Returns the bump that also protects a cluster whose members run etcd, and so skip the clock.</summary>
    /// <remarks>
    /// A history that already follows the clock must not get hours ahead of it, or the next restore could go back. It
    /// is therefore raised only by as many revisions as it has used since.
    /// </remarks>
    private static long DefaultBump(RestoreFacts facts) => facts.RaisedTo < RevisionClock.First
        ? RevisionClock.Step
        : Math.Clamp(facts.Revision - facts.RaisedTo, 1, RevisionClock.Step);

    private static string Reuse(string evidence) =>
        $"Warning: {evidence}, and the new cluster will use such revisions again. Watches would miss changes, and "
        + "comparisons could succeed against values that their clients never read. If you have such clients, delete "
        + "the new data directory and restore every member again without --bump-revision.";
}
