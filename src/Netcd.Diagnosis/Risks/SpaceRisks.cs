using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports a database that is full or nearly full, with the remedy that frees space in it.</summary>
internal static class SpaceRisks
{
    /// <summary>The view of the console that shows what uses the space.</summary>
    public const string View = "live/largest";

    private const string Defragment = "etcdctl defrag --cluster";

    /// <summary>Returns a finding for each NOSPACE alarm, or else at most one for a database that is filling.</summary>
    /// <param name="sample">The newest sample.</param>
    /// <param name="growth">The growth of the database in bytes per second, or 0.</param>
    /// <param name="space">What the database holds, or null if that is not known.</param>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample, double growth, SpaceUse? space)
    {
        // Every member has the same data, and the fullest one stops all writes, so only it is looked at.
        MemberSample[] byUse =
            [.. sample.Members.OrderByDescending(static member => (double?)member.Status?.DbSize / member.Quota)];
        MemberSample?[] owners =
            [.. sample.Alarms.Where(static a => a.Alarm == AlarmType.Nospace).Select(static a => a.Member)];
        IEnumerable<RiskAnswer> risks = owners.Length > 0
            ? owners.Select(owner => HasRoom(byUse[0])
                ? OfObsoleteAlarm(owner, byUse[0])
                : OfAlarm(sample, HasRoom(owner) ? byUse[0] : owner, RemedyOf(sample, byUse[0], space))).Distinct()
            : byUse.Select(member => OfFilling(member, growth, space)).OfType<RiskAnswer>().Take(1);
        return risks.Select(static risk => risk with { View = View });
    }

    /// <summary>Warns of what a compaction to a revision deletes.</summary>
    public static string CompactionDeletes(long revision) =>
        $"Compaction permanently deletes the history before revision {revision}, including deleted keys.";

    // A request of the usual maximum size must fit too.
    private static bool HasRoom(MemberSample? member) =>
        member is { Status: { } status, Quota: { } quota } && quota - status.DbSize > Math.Max(quota / 20, 1536 << 10);

    private static RiskAnswer OfObsoleteAlarm(MemberSample? owner, MemberSample fullest) => new(
        Severity.Critical,
        $"The NOSPACE alarm of {owner?.Name ?? "a removed member"} is still active",
        $"The cluster rejects writes, although the database uses only {Amounts.OfBytes(fullest.Status!.DbSize)} of "
        + $"its quota of {Amounts.OfBytes(fullest.Quota!.Value)}. Clear the alarm. This deletes no data.",
        "etcdctl alarm disarm",
        owner?.Member.Name);

    private static RiskAnswer OfAlarm(ClusterSample sample, MemberSample? owner, NextStep remedy)
    {
        string quota = owner?.Quota is { } bytes ? $" of {Amounts.OfBytes(bytes)}" : "";
        string absent = sample.Members.Any(static member => !member.IsReachable)
            && remedy.Command!.Contains(Defragment, StringComparison.Ordinal)
            ? " Defragmentation will fail for the members that cannot be reached, so repeat it for them later."
            : "";
        return new(
            Severity.Critical,
            $"{owner?.Name ?? "A removed member"} is out of space",
            $"Its database has reached the quota{quota}, so the whole cluster rejects writes. {remedy.Text}{absent}",
            remedy.Command,
            owner?.Member.Name);
    }

    private static NextStep RemedyOf(ClusterSample sample, MemberSample fullest, SpaceUse? space)
    {
        // The alarm must be cleared even though defragmentation fails for a member that is down.
        string then = sample.Members.All(static member => member.IsReachable) ? " && " : "; ";
        string finish = $"{Defragment}{then}etcdctl alarm disarm";
        if (space is not null && fullest is { Status: { } status, Quota: { } quota } && status.DbSize > quota / 2)
        {
            if (status.DbSizeInUse * (1 - space.HistoryShare) > 0.85 * Math.Min(status.DbSize, quota))
            {
                return new(
                    $"Compaction would not free enough. {Delete(space)}, or raise --quota-backend-bytes on every "
                    + "member. Then compact, defragment and clear the alarm.",
                    "etcdctl du");
            }

            if (space.HistoryShare < 0.05)
            {
                return new("Defragment, then clear the alarm. This deletes no data.", finish);
            }
        }

        // Compacting twice to the same revision fails, which would skip the remaining commands.
        bool isCompacted = sample.Members.Max(static member => member.Figures?.Compacted) >= sample.Revision;
        return new(
            $"Compact, defragment, then clear the alarm. {CompactionDeletes(sample.Revision)}",
            isCompacted ? finish : $"etcdctl compact --physical {sample.Revision} && {finish}");
    }

    private static string Delete(SpaceUse? space) =>
        space is { IsMostlyLeases: true } ? "Revoke leases that you do not need" : "Delete keys that you do not need";

    private static RiskAnswer? OfFilling(MemberSample member, double growth, SpaceUse? space)
    {
        if (member.Status is not { } status || member.Quota is not { } quota)
        {
            return null;
        }

        string name = member.Member.Name;
        double used = (double)status.DbSize / quota;
        bool isMostlyFree = status.DbSizeInUse > 0 && status.DbSizeInUse < status.DbSize / 2;
        TimeSpan? left = growth > 0 && (quota - status.DbSize) / growth is < 365 * 86400.0 and var seconds
            ? TimeSpan.FromSeconds(Math.Max(0, seconds))
            : null;
        if (used < 0.8 && !(left < TimeSpan.FromDays(7)))
        {
            return null;
        }

        string when = left is { } time ? $" At the current rate it will be full in {Amounts.Of(time)}." : "";
        string advice = space is { HistoryShare: >= 0.5 } ? "Compact the history"
            : Delete(space) + (space is { IsMostlyLeases: true } ? "" : " and compact");
        return new RiskAnswer(
            used >= 0.95 || left < TimeSpan.FromDays(1) ? Severity.Critical : Severity.Warning,
            $"The database of {name} has used {used:P0} of its quota".Replace(" %", "%", StringComparison.Ordinal),
            $"At {Amounts.OfBytes(quota)} the cluster rejects writes.{when} " + (isMostlyFree
                ? $"Defragmenting frees {Amounts.OfBytes(status.DbSize - status.DbSizeInUse)} and deletes no data."
                : $"{advice}, or raise --quota-backend-bytes on every member."),
            isMostlyFree ? Defragment : null,
            name);
    }
}
