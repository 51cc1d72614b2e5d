using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports a cluster that keeps changing its leader, although it may have one at this moment.</summary>
internal static class ElectionRisks
{
    private const int TooMany = 10;

    /// <summary>A restart can move the leadership away, and then back to a preferred leader.</summary>
    private const int ChangesPerRestart = 2;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(15);

    /// <summary>Returns at most one finding.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        long total = sample.Members.Max(static member => member.Figures?.LeaderChanges) ?? 0;
        MemberSample? hasty = sample.Members.FirstOrDefault(static m => m.Figures?.Settings.ElectionMilliseconds < 100);
        EventList? events = EventMerging.Of(sample.Members);
        long since = sample.At.ToUnixTimeMilliseconds() - (long)Period.TotalMilliseconds;
        int Recent(string kind) => events?.Events.Count(change => change.Kind == kind && change.At >= since) ?? 0;

        if (hasty is not null && total >= TooMany)
        {
            yield return Finding(
                $"{total} times",
                $"The --election-timeout of {hasty.Name} is {hasty.Figures!.Settings.ElectionMilliseconds:0} "
                + "milliseconds, not seconds. Set it and --heartbeat-interval on every member, or use their defaults "
                + "of 1000 and 100.");
        }
        else if (events is null
            ? sample.Members.Any(member => HasManyWithoutEvents(member, sample.At))
            : Recent("leader") - (ChangesPerRestart * Recent("start")) >= TooMany)
        {
            yield return Finding(
                events is null ? $"{total} times" : $"{Recent("leader")} times in {Period.TotalMinutes:0} minutes",
                "Check the members' disks, processors and network, and raise --election-timeout if they are slow.");
        }
    }

    /// <summary>etcd has no events, so only the average since its start is known. The limit is one a minute.</summary>
    private static bool HasManyWithoutEvents(MemberSample member, DateTimeOffset now) =>
        member.Figures is { LeaderChanges: >= 2 * TooMany and var changes, Started: { } started }
        && changes >= (now - started).TotalMinutes;

    private static RiskAnswer Finding(string count, string advice) =>
        new(Severity.Critical, $"The leader has changed {count}", $"Writes pause at each change. {advice}");
}
