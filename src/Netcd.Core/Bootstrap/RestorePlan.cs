using Netcd.Core.State.Mvcc;

namespace Netcd.Core.Bootstrap;

/// <summary>Says whether a restore keeps the revision or raises it. All members get the same bump.</summary>
/// <param name="Bump">The least amount by which the revision is raised. With 0, revisions and history are kept.</param>
/// <param name="Warnings">Sentences for the operator.</param>
internal sealed record RestorePlan(ulong Bump, string[] Warnings)
{
    /// <summary>Makes the plan.</summary>
    /// <param name="facts">What the source has found.</param>
    /// <param name="requested">The bump that the operator has asked for, if any.</param>
    /// <param name="reading">The <see cref="RevisionClock"/> of this machine, which affects only the warnings.</param>
    public static RestorePlan For(RestoreFacts facts, ulong? requested, long reading)
    {
        ulong bump = requested ?? (ulong)DefaultBump(facts);
        List<string> warnings = bump == 0 ? DescribeKeeping(facts) : DescribeRaise(facts, bump, reading);
        if (facts.LosesPeers)
        {
            warnings.Add(
                "Warning: the data comes from a cluster of several members, but is restored as a single member at "
                + "localhost:2380. Members that are restored in this way form separate clusters, of which only one "
                + "starts. For one cluster, restore each member again with its --name and "
                + "--initial-advertise-peer-urls, and with the same --initial-cluster.");
        }

        return new RestorePlan(bump, [.. warnings]);
    }

    /// <summary>Returns the bump that also protects a cluster whose members run etcd, and so skip the clock.</summary>
    /// <remarks>
    /// A history that already follows the clock must not get hours ahead of it, or the next restore could go back. It
    /// is therefore raised only by as many revisions as it has used since.
    /// </remarks>
    private static long DefaultBump(RestoreFacts facts) => facts.RaisedTo < RevisionClock.First
        ? RevisionClock.Step
        : Math.Clamp(facts.Revision - facts.RaisedTo, 1, RevisionClock.Step);

    private static List<string> DescribeKeeping(RestoreFacts facts)
    {
        List<string> warnings = ["The revisions and the history were kept."];
        bool isNewest = facts.UsedRevision > 0 && facts.UsedRevision <= Math.Max(1, facts.Revision);
        if (!isNewest)
        {
            string evidence = facts.UsedRevision > 0
                ? $"the cluster had already reached revision {facts.UsedRevision}"
                : "clients may have seen later revisions";
            warnings.Add(
                $"Warning: {evidence}, and the new cluster will use such revisions again. Watches would miss changes, "
                + "and comparisons could succeed against values that their clients never read. If you have such "
                + "clients, delete the new data directory and restore every member again without --bump-revision.");
        }

        return warnings;
    }

    private static List<string> DescribeRaise(RestoreFacts facts, ulong bump, long reading)
    {
        List<string> warnings =
        [
            "The revision was raised and the history was marked as compacted, so that clients read their keys again. "
            + "Restore all members in the same way. --bump-revision=0 keeps both.",
        ];
        if (reading == 0)
        {
            warnings.Add(
                "Warning: the date of this machine is implausible. The new revision comes from the clock of the first "
                + "leader, so correct the date before you start the members.");
        }
        else if ((Int128)facts.Revision + bump > reading)
        {
            warnings.Add(
                "Warning: the new revision is ahead of the one that the clock gives. Until the clock has caught up, a "
                + "restore of older data needs a --bump-revision that passes it.");
        }

        return warnings;
    }
}
