using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Risks;

/// <summary>A look at the cluster as the page gets it. Pure.</summary>
internal static class Overview
{
    private const double SlowMs = 300;

    /// <summary>The answer for somebody who may see the members.</summary>
    /// <param name="sample">The newest look.</param>
    /// <param name="growth">Bytes per second by which the data grows; 0: not known, or it does not.</param>
    /// <param name="more">The results of the checks that need calls of their own, or null for none.</param>
    public static OverviewAnswer Of(ClusterSample sample, double growth, Findings? more = null)
    {
        // After a split, the command of any other finding could reach the wrong cluster.
        IReadOnlyList<RiskAnswer> risks =
            sample.Endpoints.SplitRisk() is { } split ? [split] : RiskList.Of(sample, growth, more ?? Findings.None);
        Verdict verdict = Verdict.Of(sample, risks);
        int working = sample.Voters.Count(member => !MemberFaults.Explains(sample, member) && member is
            { IsUp: true, DiskStall: null, HasLostDirectory: false, IsLeaderless: false, PeerProblem: null });
        return new OverviewAnswer(
            verdict.State,
            verdict.Sentence,
            sample.HasLeader ? Math.Max(0, working - sample.Quorum) : 0,
            verdict.Next is { } next ? next with { Text = AdviceText.ForDeployment(next.Text, sample) } : null,
            sample.Revision,
            sample.Members.Max(static member => member.Figures?.Keys),
            [.. sample.Members.Select(member => Of(sample, member))],
            [.. risks.Select(risk => risk with { Reason = AdviceText.ForDeployment(risk.Reason, sample) })],
            sample.At.ToUnixTimeMilliseconds())
        {
            Backup = BackupRisks.StateOf(sample),
            Agreement = sample.Endpoints.IsSplit ? null : DivergenceRisks.Summary(sample),
            Recent = EventMerging.Of(sample.Members),
        };
    }

    /// <summary>The answer for strangers, whom etcd tells no more than whether it works.</summary>
    public static OverviewAnswer ForStrangers(ClusterSample sample)
    {
        (string state, string sentence) =
            sample.IsDown ? ("down", "Down. The cluster cannot accept writes without a quorum. Run etcdctl doctor.")
            : sample.Up < sample.Quorum ? ("unknown", "Unknown. Too few members can be reached from here.")
            : ("unknown", "Unknown. The cluster has a leader. Sign in to check its health.");
        return new OverviewAnswer(
            state,
            sentence,
            0,
            null,
            0,
            null,
            [],
            [],
            sample.At.ToUnixTimeMilliseconds());
    }

    private static MemberAnswer Of(ClusterSample sample, MemberSample member) => new(member.Id, member.Member.Name, StateOf(sample, member))
    {
        IsLeader = sample.Leader == member.Member.ID && !member.IsDown && !sample.IsDown,
        LeaderPriority = member.Figures?.LeaderPriority,
        IsLearner = member.Member.IsLearner,
        Version = member.Status?.Version,
        Release = member.Figures?.Release,
        ClientUrls = member.Member.ClientURLs,
        DbSize = member.Status?.DbSize,
        DbSizeInUse = member.Status?.DbSizeInUse,
        DbQuota = member.Quota,
        RaftTerm = (long?)member.Status?.RaftTerm,
        RaftIndex = (long?)member.Status?.RaftIndex,
        Lag = member.Status is { } status ? Math.Max(0, sample.Applied - (long)status.RaftAppliedIndex) : null,
        RoundTripMs = member.RoundTrip?.TotalMilliseconds,
        SyncMs = member.SyncMs,
        LastSeen = member.LastSeen?.ToUnixTimeMilliseconds(),
        Errors = member.Status is { } told ? told.Errors : member.Problem.Length > 0 ? [member.Problem] : [],
    };

    private static string StateOf(ClusterSample sample, MemberSample member) =>
        member.IsUnknown ? "unknown"
        : member.IsDown || member.HasLostDirectory ? "down"
        : member.RefusesKeys || member.IsRepairing || DivergenceRisks.IsNamed(sample, member)
            || sample.Alarms.Any(alarm => alarm.Alarm == AlarmType.Corrupt && alarm.Member?.Id == member.Id)
            || (member.IsLeaderless && !sample.IsDown) ? "faulty"
        : member.RoundTrip?.TotalMilliseconds >= SlowMs || member.SyncMs >= SlowMs ? "slow"
        : "ok";
}
