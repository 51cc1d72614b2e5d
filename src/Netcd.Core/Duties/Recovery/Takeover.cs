using System.Globalization;
using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Raft;
using Netcd.Telemetry.Logging;
using static Netcd.Core.Duties.Recovery.TakeoverIds;

namespace Netcd.Core.Duties.Recovery;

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
/// A survivor that sees a lost member before the last step refuses. If it has a fence, it stops reporting it, and lifts
/// it once no other survivor reports one either. That is safe because a winner reports its fence from before it reads
/// the others' reports: either it sees the withdrawal and does not win, or the withdrawing member sees its fence.
/// </remarks>
internal sealed class Takeover
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(30);

    private readonly MemberEnvironment _environment;
    private readonly AppliedIndex _applied;
    private readonly bool _hasNoHistory;
    private readonly (ulong Term, ulong Index) _last;
    private readonly Entry[] _changes = [];
    private readonly TaskCompletionSource _needsOperator = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ulong _wonAt;
    private volatile TakeoverPlan? _plan;
    private volatile bool _isWithdrawing;
    private long _warnedAt;

    /// <summary>Reads the end of the log. Create the object before the member starts.</summary>
    public Takeover(MemberEnvironment environment, AppliedIndex applied)
    {
        (_environment, _applied) = (environment, applied);
        Fence = new TakeoverFence(environment);
        _ = ulong.TryParse(
            Files.Markers[Marker.TakeoverIndex].FirstOrDefault(), CultureInfo.InvariantCulture, out _wonAt);
        MemoryStorage log = Files.Log;
        log.Term(log.LastIndex, out ulong term);
        (_last, _hasNoHistory) = ((term, log.LastIndex), Files.HasNoHistory);
        if (!Fence.Lost.IsEmpty && log.LastIndex > Files.CommitIndex)
        {
            log.Entries(Files.CommitIndex + 1, log.LastIndex + 1, ulong.MaxValue, out ReadOnlyMemory<Entry> tail);
            _changes = [.. tail.ToArray().Where(static entry => entry.Type == EntryType.ConfChange)];
        }
    }

    /// <summary>Decides which messages Raft may see.</summary>
    public TakeoverFence Fence { get; }

    /// <summary>Completes when the member cannot serve until the operator has done something else.</summary>
    public Task NeedsOperator => _needsOperator.Task;

    /// <summary>Returns whether the member knows a leader.</summary>
    public required Func<bool> HasLeader { get; init; }

    /// <summary>What other members are told, or null if this one has no part in a takeover. Thread-safe.</summary>
    public TakeoverReport? Report => _plan is { } plan && Fence.IsPending
        ? new TakeoverReport(Fence.Lost, Fence.IsRecorded)
        {
            Survivors = [.. plan.Survivors.Select(static member => member.Id)],
            Rank = (_last.Term, _last.Index, View.Find(Files.MemberId) is { IsLearner: false }),
        }
        : Fence.Recorded.IsEmpty ? null : new TakeoverReport(Fence.Recorded, !_isWithdrawing) { WonAt = _wonAt };

    private BootstrappedMember Files => _environment.Files;

    private MembershipView View => Files.Membership.View;

    private ILog Log => _environment.Log;

    private string Flag => _environment.Options.TakeOverFrom;

    /// <summary>Takes part in the takeover, if there is one. A disk error or a due restart stops the member.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        if (Flag.Length == 0 && Fence is { Lost.IsEmpty: true, Refusal: null })
        {
            return;
        }

        await WaitAsync(() => _applied.Value >= Files.CommitIndex, stopping);
        _warnedAt = _environment.Clock.GetTimestamp();
        _environment.State.SetTakingOver(Fence.IsPending);
        if (Fence.Refusal is null && await NegotiateAsync(stopping) is { } reason)
        {
            _plan = null;
            await Fence.RefuseAsync(reason);
        }

        _environment.State.SetTakingOver(Fence.IsPending);
        if (Fence.Refusal is not null)
        {
            await ContinueWithoutTakeoverAsync(stopping);
        }
    }

    /// <returns>The reason for a refusal, or null if the lost members are removed.</returns>
    private async Task<string?> NegotiateAsync(CancellationToken stopping)
    {
        var plan = new TakeoverPlan(View, _changes, Fence.Lost);
        if (FindOwnObjection(plan) is { } objection)
        {
            return objection;
        }

        _plan = plan;
        while (Fence.IsPending)
        {
            TakeoverRound round = await TakeoverRound.AskAsync(_environment, plan, stopping);
            if (round.IsDecided)
            {
                Fence.OnDecided();
            }
            else if ((FindObjection(plan, round) ?? await AdvanceAsync(plan, round)) is { } reason)
            {
                return reason;
            }

            ReportWait(plan, round);
            await _environment.Clock.DelayAsync(Pause, stopping);
        }

        Fence.OnDecided();
        if (!Fence.CanBeLifted)
        {
            await Fence.RecordAsync(TakeoverStage.Fenced);
        }

        if (!plan.Lost.IsEmpty)
        {
            Log.Info("the takeover is complete", [("removed-members", Describe(plan.Lost))]);
        }

        return null;
    }

    private string? FindOwnObjection(TakeoverPlan plan)
    {
        if (_hasNoHistory || View.Find(Files.MemberId) is null || (!_environment.State.HasDatabase && Fence.IsPending))
        {
            return "this member is new, was restored or is being repaired, so it has no data to take over with. If "
                + $"the quorum is lost, stop it and add its ID {MemberIds.ToText(Files.MemberId)} to --take-over-from "
                + "on the other members";
        }

        return FindMistake(Flag, View, Files.MemberId)
            ?? (Fence.IsRecorded || Fence.IsFlagSpent ? null
                : !Fence.IsPending ? DescribeUnknown(Fence.Lost.Where(id => !View.IsRemoved(id)), View)

                // A log that lacks some of the lost members is too old to tell.
                : plan.IsQuorum(plan.Survivors) && plan.Unknown.IsEmpty
                    ? $"the cluster has a quorum without {Describe(plan.Lost)} if {Describe(plan.Survivors)} are "
                      + "running. If some of those are lost too, add their IDs to --take-over-from. Otherwise, use "
                      + "`etcdctl member remove` or `etcdctl member replace`"
                : null);
    }

    private string? FindObjection(TakeoverPlan plan, TakeoverRound round) =>
        !Fence.IsPending || (Fence.IsRecorded && !Fence.CanBeLifted) ? null
        : round.Returned.Length > 0 ? $"{Describe(round.Returned)} still responds"
        : round.AreLostGone ? $"another member does not list {Describe(plan.Lost)} as members"
        : !Fence.IsRecorded && round.Unknown.Length > 0
            && plan.IsQuorum([.. round.Responding, View.Find(Files.MemberId)!]) ? DescribeUnknown(round.Unknown, View)
        : null;

    /// <summary>Takes the next step if the round allows it.</summary>
    /// <returns>The reason why this member cannot be the winner, or null.</returns>
    private async Task<string?> AdvanceAsync(TakeoverPlan plan, TakeoverRound round)
    {
        bool isElected = !round.IsAnyReturning && Report is { Survivors.IsEmpty: false } own && round.Elects(own);
        if (isElected && plan.Removes(Files.MemberId))
        {
            return "this member has the most complete log, but that log removes it. Stop the remaining members and use "
                + "`etcdutl recover`";
        }

        if (isElected && !plan.IsComplete && !_environment.Options.TakeOverAcceptsLoss)
        {
            return $"{Describe(plan.Lost)} could form a quorum alone, so acknowledged writes may be lost. Bring one of "
                + "them back, or make sure that they stay stopped and add --take-over-accept-loss";
        }

        if (!Fence.IsRecorded && (isElected || round.IsAnyFenced))
        {
            await Fence.RaiseAsync();
            Log.Warn(
                "this member has stored the removal of the lost members, so the takeover can no longer be canceled "
                + "by removing the flag",
                [("lost-members", Describe(plan.Lost))]);
        }
        else if (isElected && round.AreAllFenced)
        {
            await _environment.World.RunAsync(
                "takeover", () => Files.Markers.Write(Marker.TakeoverIndex, $"{_last.Index}"));
            await Fence.RecordAsync(plan.IsComplete ? TakeoverStage.Won : TakeoverStage.WonWithLoss);
            Log.Warn(
                plan.IsComplete
                    ? "taking over with this member's log, which has every acknowledged write unless the remaining "
                      + "members were rolled back or the lost ones continued alone"
                    : "taking over with this member's log, which may lack acknowledged writes",
                [("lost-members", Describe(plan.Lost)), ("last-index", _last.Index)]);
            throw new MemberRestartException(
                RestartReason.Takeover, "the takeover continues by removing the lost members");
        }

        return null;
    }

    private void ReportWait(TakeoverPlan plan, TakeoverRound round)
    {
        if (!Fence.IsRecorded && round.Missing.Length > 0)
        {
            _needsOperator.TrySetResult();
        }

        if (IsWarningDue())
        {
            Log.Warn(
                "the takeover is waiting for other members; restart them with the same --take-over-from and check "
                + "their logs, or add their IDs to it if they are lost too"
                + (round.Unknown.Length > 0 ? $". Check the flag, because {DescribeUnknown(round.Unknown, View)}" : ""),
                [("waiting-for", Describe(round.Missing.Length > 0 ? round.Missing : plan.Survivors))]);
        }
    }

    private async Task ContinueWithoutTakeoverAsync(CancellationToken stopping)
    {
        if (Fence.IsPending || (Flag.Length > 0 && !Fence.IsFlagSpent))
        {
            ReportRefusal();
        }

        await WithdrawAsync(stopping);
        _environment.State.SetTakingOver(false);
        if (Flag.Length == 0)
        {
            await Fence.ForgetRefusalAsync();
            return;
        }

        // In a later outage, the operator would otherwise rely on a flag that has no effect.
        for (TimeSpan pause = WarningInterval; !Fence.IsFlagSpent; pause = ReminderInterval)
        {
            await _environment.Clock.DelayAsync(pause, stopping);
            if (!HasLeader() && !Fence.IsFlagSpent)
            {
                ReportRefusal();
                _needsOperator.TrySetResult();
            }
        }
    }

    /// <summary>Waits until the fence is lifted, or until a takeover that was won after all has completed.</summary>
    private async Task WithdrawAsync(CancellationToken stopping)
    {
        var plan = new TakeoverPlan(View, _changes, Fence.Lost);
        while (Fence.IsPending)
        {
            _isWithdrawing = true;
            if ((await TakeoverRound.AskAsync(_environment, plan, stopping)).HasNoWinner && Fence.CanBeLifted)
            {
                await Fence.LiftAsync();
                Log.Info("the takeover is canceled, and this member has returned to the old configuration");
                break;
            }

            if (IsWarningDue())
            {
                ReportRefusal();
                Log.Warn(
                    "waiting for the other remaining members to confirm that none of them has taken over; start them",
                    [("waiting-for", Describe(plan.Survivors.Where(member => member.Id != Files.MemberId)))]);
            }

            await _environment.Clock.DelayAsync(Pause, stopping);
        }

        _isWithdrawing = false;
    }

    private void ReportRefusal() => Log.Warn(
        "ignoring --take-over-from and continuing as an ordinary member; remove the flag unless the quorum is lost",
        [
            ("error", $"cannot take over: {Fence.Refusal}"),
            ("to-try-again", $"correct the flags or delete {Fence.RefusalPath}, and restart this member"),
        ]);

    private bool IsWarningDue()
    {
        if (_environment.Clock.GetElapsedTime(_warnedAt) <= WarningInterval)
        {
            return false;
        }

        _warnedAt = _environment.Clock.GetTimestamp();
        _needsOperator.TrySetResult();
        return true;
    }

    private async Task WaitAsync(Func<bool> isDone, CancellationToken stopping)
    {
        while (!isDone())
        {
            await _environment.Clock.DelayAsync(Pause, stopping);
        }
    }
}
