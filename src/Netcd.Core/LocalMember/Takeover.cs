using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Maintenance;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Peers;
using Netcd.Core.World;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.LocalMember;

/// <summary>Lets the survivors of a lost quorum agree on the log with which they continue.</summary>
/// <remarks>
/// Survivors only read each other's reports, so no request can start a takeover.
/// <list type="number">
/// <item>Once all survivors report the same lost members, the one with the best log checks the plan and records its
/// <see cref="TakeoverFence"/>. Up to here, removing the flag undoes everything.</item>
/// <item>The others see that, and record their fences. No old quorum that includes a survivor can form again.</item>
/// <item>The winner sees that, and restarts to commit its log and the removal of the lost members. The others receive
/// those entries through Raft.</item>
/// </list>
/// </remarks>
internal sealed class Takeover
{
    // This is what etcd's manual recommends for a restore. A thousand writes per second take eleven days to use it up.
    private const long SkippedRevisions = 1_000_000_000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(5);

    private readonly MemberEnvironment _environment;
    private readonly AppliedIndex _applied;
    private readonly SnapshotTaker _snapshots;
    private readonly MvccStore _store;
    private readonly bool _hasNoHistory;
    private readonly (ulong Term, ulong Index) _last;
    private readonly Entry[] _changes = [];
    private volatile TakeoverPlan? _plan;

    /// <summary>Reads the end of the log. Create the object before the member starts.</summary>
    public Takeover(MemberEnvironment environment, AppliedIndex applied, SnapshotTaker snapshots, MvccStore store)
    {
        (_environment, _applied, _snapshots, _store) = (environment, applied, snapshots, store);
        Fence = new TakeoverFence(environment);
        MemoryStorage log = Files.Log;
        log.Term(log.LastIndex, out ulong term);
        (_last, _hasNoHistory) = ((term, log.LastIndex), Files.HasNoHistory);
        if (!Fence.Lost.IsEmpty && log.LastIndex > Files.CommitIndex)
        {
            log.Entries(Files.CommitIndex + 1, log.LastIndex + 1, ulong.MaxValue, out ReadOnlyMemory<Entry> tail);
            _changes = [.. tail.ToArray().Where(static entry => entry.Type == EntryType.ConfChange)];
        }

        if (Fence.IsIsolated)
        {
            snapshots.RequestAfter(Files.CommitIndex - 1);
        }
    }

    /// <summary>Decides which messages Raft may see.</summary>
    public TakeoverFence Fence { get; }

    /// <summary>What other members are told, or null if this one has no part in a takeover. Thread-safe.</summary>
    public TakeoverReport? Report => _plan is { } plan && Fence.IsPending
        ? new TakeoverReport(Fence.Lost, IsFenced)
        {
            Survivors = [.. plan.Survivors.Select(static member => member.Id)],
            Rank = (_last.Term, _last.Index, View.Find(Files.MemberId) is { IsLearner: false }),
        }
        : Fence.Recorded.IsEmpty ? null : new TakeoverReport(Fence.Recorded, IsFenced: true);

    private BootstrappedMember Files => _environment.Files;

    private MembershipView View => Files.Membership.View;

    private ILog Log => _environment.Log;

    private bool IsFenced => Fence.Recorded.Count == Fence.Lost.Count;

    /// <summary>Takes part in the takeover, if there is one. A refusal or a due restart stops the member.</summary>
    public async Task RunAsync(Action<Exception> stop, CancellationToken stopping)
    {
        try
        {
            if (!Fence.Lost.IsEmpty)
            {
                await WaitAsync(() => _applied.Value >= Files.CommitIndex, stopping);
                await (Fence.IsIsolated ? PrepareSkipAsync(stopping) : NegotiateAsync(stopping));
            }
        }
        catch (Exception e)
        {
            if (!stopping.IsCancellationRequested)
            {
                stop(e);
            }
        }
    }

    private static BootstrapException Refusal(string reason) => new($"cannot take over: {reason}");

    private static string Describe(IEnumerable<Member> members) => string.Join(", ", members.Select(static member =>
        $"{MemberIds.ToText(member.Id)} ({(member.Name.Length > 0 ? member.Name : member.PeerUrls[0])})"));

    private async Task PrepareSkipAsync(CancellationToken stopping)
    {
        await WaitAsync(() => _snapshots.Durable.Index >= Files.CommitIndex, stopping);
        await Fence.RecordAsync(TakeoverStage.Skipping, _store.CurrentRevision + SkippedRevisions);
        throw new RepairRestartException("the takeover continues by raising the revision");
    }

    private async Task NegotiateAsync(CancellationToken stopping)
    {
        var plan = new TakeoverPlan(View, _changes, Fence.Lost);
        if (!plan.Unknown.IsEmpty)
        {
            Log.Warn(
                "--take-over-from names IDs that this member does not know",
                [("unknown", MemberIds.ToList(plan.Unknown)), ("members", Describe(View.Members))]);
        }

        // A member that has joined since the takeover finds the lost members while it catches up.
        if (!Fence.IsPending || View.Find(Files.MemberId) is null)
        {
            return;
        }

        CheckSelf(plan);
        _plan = plan;
        long warned = _environment.Clock.GetTimestamp();
        while (Fence.IsPending)
        {
            Member[] missing = await RunRoundAsync(plan, stopping);
            if (_environment.Clock.GetElapsedTime(warned) > WarningInterval)
            {
                warned = _environment.Clock.GetTimestamp();
                Log.Warn(
                    "the takeover is waiting for other members; restart them with the same --take-over-from and check "
                    + "their logs, or add their IDs to it if they are lost too",
                    [("waiting-for", Describe(missing.Length > 0 ? missing : plan.Survivors))]);
            }

            await _environment.Clock.DelayAsync(Pause, stopping);
        }

        Log.Info("the takeover is complete", [("removed-members", Describe(plan.Lost))]);
    }

    private void CheckSelf(TakeoverPlan plan)
    {
        if (_hasNoHistory || Files.IsRepairing)
        {
            throw Refusal(
                "this member has no usable data. Start it without --take-over-from, or leave it stopped and add its ID "
                + $"{MemberIds.ToText(Files.MemberId)} to that flag on the other members");
        }

        // A log that lacks some of the lost members is too old to tell.
        if (!IsFenced && plan.HasQuorum && plan.Unknown.IsEmpty)
        {
            throw Refusal(
                $"the cluster has a quorum without {Describe(plan.Lost)}. Remove --take-over-from, start the other "
                + "members, and use `etcdctl member remove` or `etcdctl member replace`");
        }
    }

    /// <returns>The survivors that do not agree to the plan yet.</returns>
    private async Task<Member[]> RunRoundAsync(TakeoverPlan plan, CancellationToken stopping)
    {
        ImmutableArray<Member> others = plan.Survivors.RemoveAll(member => member.Id == Files.MemberId);
        ImmutableArray<Member> asked = IsFenced ? others : others.AddRange(plan.Lost);
        PeerMembers?[] responses = await new PeerSurvey(_environment.Calls, NullLog.Instance)
            .MembersAsync(asked, _environment.Options.ElectionTimeout, stopping);
        var lists = asked.Zip(responses, (member, list) =>
            (Member: member, List: list?.ClusterId == Files.ClusterId ? list : null)).ToArray();
        var reports =
            lists[..others.Length].Select(static peer => (peer.Member, Report: peer.List?.Takeover)).ToArray();
        if (!IsFenced && reports.Any(peer => peer.Report is { IsFenced: true } report && NamesLost(report, plan)))
        {
            await FenceAsync(plan);
        }

        Member[] running = [.. lists[others.Length..].Where(static peer => IsRunning(peer.Member, peer.List))
            .Select(static peer => peer.Member)];
        if (!IsFenced && running.Length > 0)
        {
            throw Refusal(
                $"{Describe(running)} still responds. Remove --take-over-from and restart this member, or stop the "
                + "members that you want to give up");
        }

        Member[] missing = [.. reports.Where(peer => !Agrees(peer.Report, plan)).Select(static peer => peer.Member)];
        if (missing.Length == 0 && Report is { Survivors.IsEmpty: false } own
            && reports.All(peer => (own.Rank, Files.MemberId).CompareTo((peer.Report!.Rank, peer.Member.Id)) > 0))
        {
            await WinAsync(plan, areAllFenced: reports.All(static peer => peer.Report!.IsFenced));
        }

        return missing;
    }

    // After a takeover, a new member runs at the URL of a lost one, and no longer lists that one.
    private static bool IsRunning(Member lost, PeerMembers? list) =>
        FirstStartRule.IsRunning(list) && list.Members.Any(member => member.Id == lost.Id);

    private static bool NamesLost(TakeoverReport report, TakeoverPlan plan) =>
        plan.Lost.All(member => report.Lost.Contains(member.Id));

    private bool Agrees(TakeoverReport? report, TakeoverPlan plan) =>
        report is not null && NamesLost(report, plan) && report.Survivors.Contains(Files.MemberId)
        && !plan.Survivors.Any(member => report.Lost.Contains(member.Id));

    private async Task WinAsync(TakeoverPlan plan, bool areAllFenced)
    {
        if (plan.Removes(Files.MemberId))
        {
            throw Refusal(
                "this member has the most complete log, but that log removes it. Stop the remaining members and use "
                + "`etcdutl recover`");
        }

        if (!plan.IsComplete && !_environment.Options.TakeOverAcceptsLoss)
        {
            throw Refusal(
                $"{Describe(plan.Lost)} could form a quorum alone, so acknowledged writes may be lost. Bring one of "
                + "them back, or make sure that they stay stopped and add --take-over-accept-loss");
        }

        if (!IsFenced)
        {
            await FenceAsync(plan);
        }

        if (areAllFenced)
        {
            await Fence.RecordAsync(plan.IsComplete ? TakeoverStage.Won : TakeoverStage.WonWithLoss);
            Log.Warn(
                plan.IsComplete
                    ? "taking over with this member's log, which has every acknowledged write"
                    : "taking over with this member's log, which may lack acknowledged writes",
                [("lost-members", Describe(plan.Lost)), ("last-index", _last.Index)]);
            throw new RepairRestartException("the takeover continues by removing the lost members");
        }
    }

    private async Task FenceAsync(TakeoverPlan plan)
    {
        await Fence.RecordAsync(TakeoverStage.Fenced);
        Log.Warn(
            "this member has durably left the old configuration, so the takeover can no longer be canceled",
            [("lost-members", Describe(plan.Lost))]);
    }

    private async Task WaitAsync(Func<bool> isDone, CancellationToken stopping)
    {
        while (!isDone())
        {
            await _environment.Clock.DelayAsync(Pause, stopping);
        }
    }
}
