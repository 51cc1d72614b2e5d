using Netcd.Core.Duties.Space.AutoCompaction;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Space;

/// <summary>Keeps the database below its quota, by doing what <see cref="SpaceDecision"/> chooses.</summary>
internal sealed class SpaceKeeper(
    MemberEnvironment environment, MvccStore store, AlarmStore alarms, SpaceAlarm proposals, SpaceLevels levels,
    SpaceAlarmTracker alarm, EarlyCompactor compactor)
{
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);

    private readonly TimeProvider _clock = environment.Clock;
    private readonly ILog _log = environment.Log;
    private readonly SpaceDecision _decision = new(levels);
    private (long Revision, long Bytes) _tombstones;
    private (long At, SpaceFacts Facts)? _failedDefragmentation;

    private bool IsSound => !alarms.IsActive(AlarmType.Corrupt) && !store.Backend.Damage.IsFound;

    private TimeSpan DefragmentationPause => TimeSpan.FromMinutes(alarm.IsActive ? 1 : 10);

    /// <summary>Runs until the member stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        for (TimeSpan delay = Interval; ;)
        {
            try
            {
                var (revision, inUse, hadAlarm) = (store.CurrentRevision, store.Backend.SizeInUse, alarm.Sample());
                await Task.Delay(delay, _clock, stopping);
                bool isFilling = store.CurrentRevision != revision && store.Backend.Size > levels.Quota / 4;
                delay = !alarm.Sample() && isFilling && compactor.DiscardsHistory ? BusyInterval : Interval;
                await ActAsync(isSettled: hadAlarm && store.Backend.SizeInUse >= inUse, stopping);
            }
            catch (Exception e) when (!stopping.IsCancellationRequested)
            {
                delay = alarm.IsActive ? Grace : RetryDelay;
                if (!store.Backend.Damage.IsFound)
                {
                    BackgroundTasks.Report(e, _log, "space keeper");
                }
            }
        }
    }

    /// <summary>Takes each action at most once, so that a futile one does not block the next.</summary>
    private async Task ActAsync(bool isSettled, CancellationToken stopping)
    {
        await (IsSound ? compactor.SampleAsync(stopping) : Task.CompletedTask);
        long began = _clock.GetTimestamp();
        for (bool mayCompact = true, mayDefragment = true; IsSound;)
        {
            SpaceFacts facts = Gather(mayCompact, mayDefragment, isSettled);
            switch (_decision.Decide(facts))
            {
                case SpaceAction.Wait:
                    return;
                case SpaceAction.Compact:
                    await compactor.CompactAsync(_decision, facts, stopping);
                    (mayCompact, began) = (false, _clock.GetTimestamp());
                    break;
                case SpaceAction.Defragment:
                    await DefragmentAsync(facts);
                    mayDefragment = false;
                    break;
                case SpaceAction.ClearAlarm:
                    await ClearAsync(_clock.GetElapsedTime(began) + Grace, stopping);
                    return;
            }
        }
    }

    private SpaceFacts Gather(bool mayCompact = false, bool mayDefragment = false, bool isSettled = false)
    {
        (long size, long inUse, bool hasAlarm) = (store.Backend.Size, store.Backend.SizeInUse, alarm.IsActive);

        // During an alarm, a further compaction can make the next attempt succeed, so it ends the pause.
        bool isPaused = _failedDefragmentation is var (at, then) && then.HasAlarm == hasAlarm
            && _clock.GetElapsedTime(at) < DefragmentationPause && !(hasAlarm && inUse <= then.InUse * 0.9);
        return new(size, inUse, SizeLimit: environment.Options.AutoCompactionBytes, HasAlarm: hasAlarm)
        {
            Tombstones = hasAlarm && size > levels.Roomy ? MeasureTombstones() : 0,
            CompactsEarly = environment.Options.CompactsEarly && compactor.DiscardsHistory && levels.CanMakeRoom,
            MayCompact = mayCompact && alarm.MayCompact,
            MayDefragment = mayDefragment && !isPaused && (hasAlarm || !IsCompacting()),
            MayRecover = isSettled && environment.Options.AutoDisarmNoSpace && levels.CanMakeRoom,
            IsAlarmOld = alarm.IsOld,
            WasAlarmNeeded = hasAlarm && alarm.WasNeeded,
            OwnsAlarm = hasAlarm && alarm.Owned.Any(),
        };
    }

    // A defragmentation would pause the compaction and copy what it is about to remove.
    private bool IsCompacting()
    {
        MvccView view = store.AcquireView();
        try
        {
            return view.IsCompacting();
        }
        finally
        {
            view.Release();
        }
    }

    private long MeasureTombstones()
    {
        long revision = store.CurrentRevision;
        if (store.CompactedRevision == revision && _tombstones.Revision != revision)
        {
            _tombstones = (revision, 0);
            store.ScanHistory(revision, revision, (_, isTombstone, pair) =>
            {
                _tombstones.Bytes += isTombstone ? HistoryMeter.RecordOverhead + pair.Length : 0;
                return true;
            });
        }

        return _tombstones.Revision == revision ? _tombstones.Bytes : 0;
    }

    private async Task DefragmentAsync(SpaceFacts before)
    {
        // During an alarm, it does not wait for a compaction. It then copies what that removes, and proves nothing.
        bool isPremature = IsCompacting();
        try
        {
            string goal = before.HasAlarm ? "recover from the NOSPACE alarm" : "stay below the quota";
            _log.Info($"defragmenting to {goal}");
            await store.Backend.DefragmentAsync();
        }
        catch (IOException e)
        {
            isPremature = false;
            _log.Warn("failed to defragment", [("error", e.Message), ("retry-interval", DefragmentationPause)]);
        }

        // If writes have filled the new file, it has few free pages, and the attempt has not failed.
        SpaceFacts after = Gather();
        bool hasFailed = before.HasAlarm ? !_decision.IsFileSmall(after)
            : after.Size >= before.Size && after.Size - after.InUse >= before.Size / 10;
        _failedDefragmentation = hasFailed && !isPremature ? (_clock.GetTimestamp(), before) : null;
    }

    /// <summary>First gives the others time to shrink their files, and a restarting owner time to return.</summary>
    private async Task ClearAsync(TimeSpan grace, CancellationToken stopping)
    {
        AlarmRecord[] due = [.. alarm.Owned];
        for (; grace > TimeSpan.Zero && alarm.IsActive; grace -= Interval)
        {
            await Task.Delay(grace < Interval ? grace : Interval, _clock, stopping);
        }

        foreach (AlarmRecord owned in IsSound && _decision.HasRoom(Gather()) ? due.Intersect(alarm.Owned) : [])
        {
            if (await proposals.ProposeAsync(AlarmRequest.Types.AlarmAction.Deactivate, owned.MemberId))
            {
                _log.Info(
                    "cleared the NOSPACE alarm because the database has room again",
                    [
                        ("current-db-size-bytes", store.Backend.Size), ("quota-size-bytes", levels.Quota),
                        ("alarm-member-id", MemberIds.ToText(owned.MemberId)),
                    ]);
            }
        }
    }
}
