using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Sampling;

/// <summary>One look at all members.</summary>
/// <param name="At">When.</param>
/// <param name="Members">In the order of their names.</param>
internal sealed record ClusterSample(DateTimeOffset At, IReadOnlyList<MemberSample> Members)
{
    /// <summary>Those whose votes count.</summary>
    public IReadOnlyList<MemberSample> Voters { get; } = [.. Members.Where(static member => !member.Member.IsLearner)];

    /// <summary>How many voters must answer each other for anything to be written.</summary>
    public int Quorum => (Voters.Count / 2) + 1;

    /// <summary>The number of voters that are known to run.</summary>
    public int Up => Voters.Count(static member => member.IsUp);

    /// <summary>Whether the state of some voter could not be determined.</summary>
    public bool HasUnknown => Voters.Any(static member => member.IsUnknown);

    /// <summary>Whether the cluster is known to be unable to commit writes.</summary>
    public bool IsDown =>
        !HasServedRead && (!HasLeader || Voters.Count(static m => !m.IsDown && !m.HasLostDirectory) < Quorum);

    /// <summary>Whether a linearizable read succeeded although too few members seemed to be up.</summary>
    public bool HasServedRead { get; init; }

    /// <summary>What the user's endpoints lead to.</summary>
    public EndpointSurvey Endpoints { get; init; } = new([], []);

    /// <summary>Id of the leader that most members know; 0: none.</summary>
    public ulong Leader { get; } = Members.Where(static member => member.Status is { Leader: not 0 }).GroupBy(static member => member.Status!.Leader).MaxBy(static group => group.Count())?.Key ?? 0;

    /// <summary>Whether there is a leader. This is assumed if no member reports its status or its metrics.</summary>
    public bool HasLeader =>
        Leader != 0
        || (Members.All(static member => member.Status is null)
            && (Members.Max(static member => member.Figures?.HasLeader) ?? true));

    /// <summary>Newest entry that a member has applied.</summary>
    public long Applied => Members.Max(static member => (long?)member.Status?.RaftAppliedIndex) ?? 0;

    /// <summary>Newest revision; 0: not known.</summary>
    public long Revision => Members.Max(static member => member.Status?.Header?.Revision) ?? 0;

    /// <summary>Alarms that are on, with the members they are about.</summary>
    public IReadOnlyList<(AlarmType Alarm, MemberSample? Member)> Alarms { get; } = AlarmsOf(Members);

    /// <summary>Every member tells the alarms of all, as lines like <c>memberID:10276657743932975437 alarm:NOSPACE</c>.</summary>
    private static (AlarmType Alarm, MemberSample? Member)[] AlarmsOf(IReadOnlyList<MemberSample> members) =>
    [
        .. members.SelectMany(static member => member.Status?.Errors ?? []).Distinct(StringComparer.Ordinal)
            .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(static parts => parts is [var id, var alarm] && id.StartsWith("memberID:", StringComparison.Ordinal) && alarm.StartsWith("alarm:", StringComparison.Ordinal))
            .Select(parts => (Enum.TryParse(parts[1]["alarm:".Length..], ignoreCase: true, out AlarmType alarm) ? alarm : AlarmType.None, members.FirstOrDefault(m => parts[0] == "memberID:" + m.Member.ID))),
    ];
}
