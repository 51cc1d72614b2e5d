using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Recovery;

/// <summary>
/// Finds out whether a takeover has removed this member, and whether its data has writes that the cluster lacks. With
/// <c>--auto-join</c>, such a member restarts to join again. Any other removed member stops. Thread-safe.
/// </summary>
internal sealed class LostMemberReturn(MemberEnvironment environment, SelfRemoval removal)
{
    private int _isAsking;
    private bool _hasRecorded;

    /// <summary>Returns this member's commit index.</summary>
    public required Func<ulong> CommitIndex { get; init; }

    private MembershipView View => environment.Files.Membership.View;

    /// <summary>Takes the report of another member that this one was removed.</summary>
    public void OnReported(ulong by)
    {
        if (View.IsRemoved(environment.Files.MemberId))
        {
            removal.OnReported(by);
        }
        else if (Interlocked.Exchange(ref _isAsking, 1) == 0)
        {
            environment.Tasks.RunVital("removal check", stopping => AskAsync(by, stopping));
        }
    }

    private string DescribeRisk(TakeoverReport? takeover) =>
        takeover is { WonAt: > 0 } && CommitIndex() is var commit && commit > takeover.WonAt
            ? $"it has {commit - takeover.WonAt} committed entries that the members that took over lack"
            : "it may have acknowledged writes that the members that removed it lack";

    private async Task AskAsync(ulong by, CancellationToken stopping)
    {
        (MemberOptions options, _, BootstrappedMember files, _, IPeerCalls calls, _, ILog log) = environment;
        var others = View.Members.RemoveAll(member => member.Id == files.MemberId);
        PeerMembers?[] lists = await new PeerSurvey(calls, NullLog.Instance)
            .MembersAsync(others, PeerSurvey.TimeoutFor(options.ElectionTimeout), stopping);
        stopping.ThrowIfCancellationRequested();
        TakeoverReport[] reports = [.. lists.Select(static list => list?.Takeover).OfType<TakeoverReport>()
            .Where(report => report.Lost.Contains(files.MemberId))];
        TakeoverReport? takeover = reports.Where(static r => r.IsFenced).MaxBy(static r => r.WonAt);
        if (!_hasRecorded)
        {
            (string risk, string path) = (DescribeRisk(takeover), options.DataDirectory);
            files.Markers.Write(Marker.Keep, risk);
            log.Warn(
                $"keep the data of this removed member, because {risk}",
                [("path", path), ("to-read-it", $"etcdutl recover {ShellText.Path(path)} --data-dir NEW")]);
            _hasRecorded = true;
        }

        if (takeover is not null && options.AutoJoin)
        {
            LostDataVerdict.MarkRemoved(files.Markers, files.Wal.Metadata, others, options);
            throw new MemberRestartException(
                RestartReason.RejoinAfterTakeover, "the other members have taken over, so this one gets a new ID");
        }

        // The reporter may be the only one that knows of a takeover. If that is still open, its next report decides.
        bool isOpen = reports.Length > 0 || others.Zip(lists).Any(peer => peer.First.Id == by && peer.Second is null);
        if (!options.AutoJoin || !isOpen)
        {
            removal.OnReported(by);
        }

        Volatile.Write(ref _isAsking, 0);
    }
}
