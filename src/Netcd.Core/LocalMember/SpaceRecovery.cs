using Netcd.Core.Alarms;
using Netcd.Core.Consensus;
using Netcd.Core.Maintenance.AutoCompaction;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.LocalMember;

/// <summary>Shrinks the database file and clears the NOSPACE alarm once there is room.</summary>
/// <remarks>
/// Only the first member that reaches the quota raises the alarm, but the files of the others are just as full. Every
/// member therefore shrinks its file during any member's alarm, and the alarm's owner leaves them time to finish. The
/// leader stands in for an owner that is down or was removed.
/// </remarks>
internal sealed class SpaceRecovery(
    MemberEnvironment environment, MvccStore store, AlarmStore alarms, Proposer proposer, SpaceLevels levels,
    Func<bool> isLeader)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    private readonly TimeProvider _clock = environment.Clock;
    private TaskCompletionSource? _raised;
    private volatile bool _isFromEarlierRun = true;
    private (long Revision, long Bytes) _tombstones;
    private bool _wasFull;

    /// <summary>Tells the alarms that this member has raised from those that were raised by hand.</summary>
    public required SpaceAlarm OwnAlarm { get; init; }

    private bool IsSound => !alarms.IsActive(AlarmType.Corrupt) && !store.Backend.Damage.IsFound;

    // No member with this much room raises an alarm, so its quota was raised or it was defragmented while stopped.
    private bool IsObsolete => _isFromEarlierRun && store.Backend.Size < levels.Writable;

    private bool HasRoom => IsObsolete || Fits(store.Backend.Size, levels.NearlyFull);

    /// <summary>Runs until the member stops. Call it before the Raft log is replayed.</summary>
    public async Task RunAsync(AppliedIndex applied, CancellationToken cancellation)
    {
        if (!environment.Options.AutoDisarmNoSpace || !levels.CanMakeRoom || environment.Files.IsRepairing)
        {
            return;
        }

        ulong lastOfEarlierRun = environment.Files.Log.LastIndex;
        alarms.Raised += () =>
        {
            _isFromEarlierRun = applied.Value < lastOfEarlierRun;
            Volatile.Read(ref _raised)?.TrySetResult();
        };
        try
        {
            // An alarm from before the restart may be older than any compaction.
            for (long compacted = 0; ; compacted = store.CompactedRevision)
            {
                var raised = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                Interlocked.Exchange(ref _raised, raised);
                while (!await TryRecoverAsync(compacted, cancellation))
                {
                    await Task.Delay(Grace, _clock, cancellation);
                }

                // This wait holds nothing, so a member that stops simply abandons it.
                await raised.Task;
            }
        }
        catch (Exception) when (cancellation.IsCancellationRequested)
        {
            // The member is stopping.
        }
    }

    private async Task<bool> TryRecoverAsync(long compactedBefore, CancellationToken cancellation)
    {
        try
        {
            await RecoverAsync(compactedBefore, cancellation);
            _wasFull = false;
            return true;
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            BackgroundTasks.Report(e, environment.Log, "space recovery");
            return false;
        }
    }

    private async Task RecoverAsync(long compactedBefore, CancellationToken cancellation)
    {
        while (alarms.IsActive(AlarmType.Nospace))
        {
            long inUse = store.Backend.SizeInUse;

            // Defragmentation can shrink the file after the alarm is proposed and before it is applied.
            _wasFull |= OwnAlarm.TakeRaised() || store.Backend.Size > levels.Roomy;
            await Task.Delay(Interval, _clock, cancellation);

            // An alarm that was raised by hand, while there was room, stays until the next compaction.
            bool discardsHistory = store.CompactedRevision > 0 || environment.Options.HasRetention;
            bool mayClear = store.CompactedRevision > compactedBefore
                || (discardsHistory && (_wasFull || alarms.Get(AlarmType.Nospace).Any(IsOfAbsentMember)))
                || alarms.Get(AlarmType.Nospace).All(IsOfRemovedMember);
            bool isCompacting = store.Backend.SizeInUse < inUse;
            if (IsSound && !isCompacting && (IsObsolete || (mayClear && Fits(inUse, levels.Roomy))))
            {
                long started = _clock.GetTimestamp();
                if ((IsObsolete && inUse > levels.Roomy) || Fits(store.Backend.Size, levels.NearlyFull)
                    || await ShrinkAsync())
                {
                    // An owner that is only restarting gets the same time to return.
                    AlarmRecord[] due = [.. alarms.Get(AlarmType.Nospace).Where(IsResponsibleFor)];
                    if (due.Length > 0)
                    {
                        await Task.Delay(_clock.GetElapsedTime(started) + Grace, _clock, cancellation);
                        await ClearAsync(due);
                    }
                }
                else
                {
                    await WaitToRetryAsync(inUse, cancellation);
                }
            }
        }
    }

    // A compaction keeps the tombstones of its own revision. After a mass deletion they can fill much of the quota, and
    // only another write makes them removable, so they must not keep writes from resuming.
    private bool Fits(long size, long limit)
    {
        long revision = store.CurrentRevision;
        if (size <= limit || size >= levels.Quota || store.CompactedRevision != revision)
        {
            return size <= limit;
        }

        if (_tombstones.Revision != revision)
        {
            _tombstones = (revision, 0);
            store.ScanHistory(revision, revision, (_, isTombstone, pair) =>
            {
                _tombstones.Bytes += isTombstone ? HistoryMeter.RecordOverhead + pair.Length : 0;
                return true;
            });
        }

        return size - _tombstones.Bytes <= limit;
    }

    // A further compaction can make the next attempt succeed, so it ends the wait.
    private async Task WaitToRetryAsync(long inUse, CancellationToken cancellation)
    {
        long started = _clock.GetTimestamp();
        while (_clock.GetElapsedTime(started) < RetryDelay && store.Backend.SizeInUse > inUse * 0.9)
        {
            await Task.Delay(Interval, _clock, cancellation);
        }
    }

    private async Task<bool> ShrinkAsync()
    {
        try
        {
            environment.Log.Info("defragmenting to recover from the NOSPACE alarm");
            await store.Backend.DefragmentAsync();
        }
        catch (IOException e)
        {
            environment.Log.Warn("failed to defragment", [("error", e.Message)]);
        }

        return HasRoom;
    }

    private bool IsOfRemovedMember(AlarmRecord alarm) => environment.Files.Membership.View.IsRemoved(alarm.MemberId);

    private bool IsOfAbsentMember(AlarmRecord alarm) =>
        alarm.MemberId != environment.Files.MemberId
        && environment.Files.Membership.View.Find(alarm.MemberId) is not null
        && environment.Peers.ActiveSince(alarm.MemberId) is null;

    // An alarm that was raised by hand with the ID of no member belongs to nobody.
    private bool IsResponsibleFor(AlarmRecord alarm) =>
        alarm.MemberId == environment.Files.MemberId
        || (isLeader() && (IsOfRemovedMember(alarm) || IsOfAbsentMember(alarm)));

    private async Task ClearAsync(AlarmRecord[] due)
    {
        if (!IsSound || !HasRoom)
        {
            return;
        }

        foreach (AlarmRecord alarm in due.Intersect(alarms.Get(AlarmType.Nospace)).Where(IsResponsibleFor))
        {
            var request = new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                MemberID = alarm.MemberId,
                Alarm = alarm.Alarm,
            };
            if ((await proposer.ProposeAsync(InternalRequestKind.Alarm, request)).Error == EtcdError.None)
            {
                environment.Log.Info(
                    "cleared the NOSPACE alarm because the database has room again",
                    [
                        ("current-db-size-bytes", store.Backend.Size), ("quota-size-bytes", levels.Quota),
                        ("alarm-member-id", MemberIds.ToText(alarm.MemberId)),
                    ]);
            }
        }
    }
}
