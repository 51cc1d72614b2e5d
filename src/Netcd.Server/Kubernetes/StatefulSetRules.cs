using Netcd.Core.State.Membership;

namespace Netcd.Server.Kubernetes;

/// <summary>Decides which member the leader may remove and which pod it may replace. Pure functions.</summary>
internal static class StatefulSetRules
{
    /// <summary>Returns whether a pod is scaled away. Zero replicas pause a cluster and keep its members.</summary>
    public static bool IsSurplus(int ordinal, StatefulSetState set) => set.Replicas > 0 && !set.Includes(ordinal);

    /// <summary>
    /// Returns whether a stopping pod must keep voting. While the API server is unavailable, the pod cannot rule out
    /// that it is scaled away. A refusal ends the wait, because uninstalling a release revokes its service account.
    /// </summary>
    /// <param name="ordinal">The pod's ordinal.</param>
    /// <param name="set">The StatefulSet, or null if it has not been read since the pod began to stop.</param>
    /// <param name="isApiUnavailable">Whether another attempt to read it may succeed.</param>
    /// <param name="members">The number of members. The last one is never removed.</param>
    public static bool AwaitsRemoval(int ordinal, StatefulSetState? set, bool isApiUnavailable, int members) =>
        set is null ? isApiUnavailable && members > 1 : IsSurplus(ordinal, set);

    /// <summary>Returns the next member to remove, or null. The members that stay must be able to carry on.</summary>
    public static PodMember? NextRemoval(StatefulSetState set, IReadOnlyList<PodMember> members) =>
        members.Count(member => member.IsHealthy && set.Includes(member.Ordinal))
        < ReconfigurationGuard.Quorum(set.Replicas)
            ? null
            : members.Where(member => IsSurplus(member.Ordinal, set))
                .OrderBy(static member => member.IsConnected).ThenByDescending(static member => member.Ordinal)
                .FirstOrDefault();

    /// <summary>
    /// Returns the next outdated pod to replace, or null. A pod whose member is down can always be replaced, which is
    /// how a corrected template reaches it. A running member is stopped only while all others are healthy.
    /// </summary>
    /// <param name="set">The StatefulSet, with the template revision that all pods should have.</param>
    /// <param name="pods">The pod of each of its ordinals, or null where there is none.</param>
    /// <param name="members">The members of the cluster.</param>
    /// <param name="leader">The leader's ID. It is replaced last, so that leadership changes only once.</param>
    public static PodState? NextReplacement(
        StatefulSetState set, IReadOnlyList<PodState?> pods, IReadOnlyList<PodMember> members, ulong leader)
    {
        if (members.Any(member => !set.Includes(member.Ordinal)))
        {
            return null;
        }

        IEnumerable<int> all = Enumerable.Range(0, pods.Count);
        return all.Where(i => pods[i] is { IsTerminating: false } pod && pod.Revision != set.PendingRevision)
            .Where(i => IsDown(i) || all.All(other => other == i || IsUp(other)))
            .OrderBy(i => MemberAt(i)?.Id == leader).ThenByDescending(static i => i)
            .Select(i => pods[i]).FirstOrDefault();

        PodMember? MemberAt(int i) => members.FirstOrDefault(member => member.Ordinal == set.FirstOrdinal + i);

        bool IsDown(int i) => pods[i] is { IsReady: false } && MemberAt(i) is not { IsConnected: true };

        bool IsUp(int i) => pods[i] is { IsReady: true, IsTerminating: false } && MemberAt(i) is { IsHealthy: true };
    }
}
