using Netcd.Core.Alarms;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.LocalMember;

/// <summary>Shrinks the database file and clears the NOSPACE alarm once compaction has made room.</summary>
/// <remarks>
/// Only the first member that reaches the quota raises the alarm, but the files of the others are just as full. Every
/// member therefore shrinks its file during any member's alarm, and the alarm's owner leaves them time to finish. The
/// leader stands in for an owner that is down or was removed.
/// </remarks>
internal sealed class SpaceRecovery(
    MemberEnvironment environment, MvccStore store, AlarmStore alarms, Proposer proposer, long quota,
    Func<bool> isLeader)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MinTimeBetweenClears = TimeSpan.FromMinutes(5);

    private readonly long _maxSize = quota - Math.Max(quota / 4, 2L * environment.Options.MaxRequestBytes);
    private readonly TimeProvider _clock = environment.Clock;
    private TaskCompletionSource? _raised;
    private long? _lastClear;

    private bool IsSound => !alarms.IsActive(AlarmType.Corrupt) && !store.Backend.Damage.IsFound;

    /// <summary>Runs until the member stops.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        if (!environment.Options.AutoDisarmNoSpace || _maxSize <= 0 || environment.Files.IsRepairing)
        {
            return;
        }

        alarms.Raised += () => Volatile.Read(ref _raised)?.TrySetResult();
        try
        {
            // An alarm from before the restart may be older than any compaction.
            for (long compacted = 0; ; compacted = store.CompactedRevision)
            {
                var raised = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                Interlocked.Exchange(ref _raised, raised);
                await RecoverAsync(compacted, cancellation);

                // This wait holds nothing, so a member that stops simply abandons it.
                await raised.Task;
            }
        }
        catch (Exception e)
        {
            if (!cancellation.IsCancellationRequested)
            {
                BackgroundTasks.Report(e, environment.Log, "space recovery");
            }
        }
    }

    private async Task RecoverAsync(long compactedBefore, CancellationToken cancellation)
    {
        bool wasFull = false;
        while (alarms.IsActive(AlarmType.Nospace))
        {
            long inUse = store.Backend.SizeInUse;
            wasFull |= store.Backend.Size > _maxSize;
            await Task.Delay(Interval, _clock, cancellation);

            // A compaction from before the alarm counts only if the file was full and still holds what it freed.
            bool isFreed = store.CompactedRevision > (wasFull ? 0 : compactedBefore) && inUse <= _maxSize;
            isFreed |= inUse <= _maxSize && alarms.Get(AlarmType.Nospace).All(IsOfRemovedMember);
            bool isCompacting = store.Backend.SizeInUse < inUse;
            if (isFreed && !isCompacting && IsSound)
            {
                long started = _clock.GetTimestamp();
                if (store.Backend.Size <= _maxSize || await ShrinkAsync())
                {
                    // An owner that is only restarting gets the same time to return.
                    AlarmRecord[] due = [.. alarms.Get(AlarmType.Nospace).Where(IsResponsibleFor)];
                    await Task.Delay(_clock.GetElapsedTime(started) + Grace, _clock, cancellation);
                    await ClearAsync(due);
                }
                else
                {
                    await WaitToRetryAsync(inUse, cancellation);
                }
            }
        }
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

        return store.Backend.Size <= _maxSize;
    }

    private bool IsOfRemovedMember(AlarmRecord alarm) => environment.Files.Membership.View.IsRemoved(alarm.MemberId);

    // An alarm that was raised by hand with the ID of no member belongs to nobody.
    private bool IsResponsibleFor(AlarmRecord alarm) =>
        alarm.MemberId == environment.Files.MemberId
        || (isLeader() && (IsOfRemovedMember(alarm)
            || (environment.Files.Membership.View.Find(alarm.MemberId) is not null
                && environment.Peers.ActiveSince(alarm.MemberId) is null)));

    private async Task ClearAsync(AlarmRecord[] due)
    {
        bool isTooSoon = _lastClear is { } last && _clock.GetElapsedTime(last) < MinTimeBetweenClears;
        if (isTooSoon || !IsSound || store.Backend.Size > _maxSize)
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
                _lastClear = _clock.GetTimestamp();
                environment.Log.Info(
                    "cleared the NOSPACE alarm because the database has room again",
                    [
                        ("current-db-size-bytes", store.Backend.Size), ("quota-size-bytes", quota),
                        ("alarm-member-id", MemberIds.ToText(alarm.MemberId)),
                    ]);
            }
        }
    }
}
