using Netcd.Diagnosis.Answers;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Sampling;

/// <summary>Combines the members' events into one list, in which each change appears once.</summary>
internal static class EventMerging
{
    private const int MaxEvents = 256;

    /// <summary>How far apart two members may observe the same change.</summary>
    private const long ToleranceMs = 15_000;

    /// <summary>Returns null if no member has reported events.</summary>
    public static EventList? Of(IReadOnlyList<MemberSample> members)
    {
        var observations =
            from member in members
            from change in member.Events?.Events ?? []
            orderby change.UnixMilliseconds
            select (Observer: member, Change: change);
        List<(ClusterEvent First, List<MemberSample> Observers)> merged = [];
        foreach ((MemberSample observer, ClusterEvent change) in observations)
        {
            if (merged.FindLast(known => IsSame(known.First, change)).Observers is { } observers
                && (change.Kind == "leader" || !observers.Contains(observer)))
            {
                observers.Add(observer);
            }
            else
            {
                merged.Add((change, [observer]));
            }
        }

        return members.Min(static member => member.Events?.SinceUnixMilliseconds) is not { } since ? null : new(
            merged.Count > MaxEvents ? merged[^MaxEvents].First.UnixMilliseconds : since,
            [.. merged.TakeLast(MaxEvents).Reverse().Select(known => Describe(known.First, known.Observers, members))]);
    }

    // A member can learn of an election much later, but the text names its term.
    private static bool IsSame(ClusterEvent first, ClusterEvent later) =>
        first.MemberId == later.MemberId && first.Text == later.Text
        && (later.Kind == "leader" || later.UnixMilliseconds - first.UnixMilliseconds < ToleranceMs);

    private static EventAnswer Describe(
        ClusterEvent change, List<MemberSample> observers, IReadOnlyList<MemberSample> members)
    {
        string name = members.FirstOrDefault(member => member.Member.ID == change.MemberId)?.Name
            ?? (change.MemberName.Length > 0 ? change.MemberName : $"Member {change.MemberId:x}");

        // To a member that is cut off, all the others seem to go down.
        string witnesses = change.Kind is "down" or "up"
            ? $", as seen by {Amounts.List([.. observers.Select(static m => m.Name).Order(StringComparer.Ordinal)])}"
            : "";
        return new EventAnswer(change.UnixMilliseconds, change.Kind, $"{name} {change.Text}{witnesses}");
    }
}
