using Netcd.Core.Alarms;
using Netcd.Core.Maintenance.AutoCompaction;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Core.Requests;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.LocalMember;

/// <summary>
/// Keeps history from filling the quota. It compacts early if the cluster discards history anyway, and otherwise warns.
/// </summary>
internal sealed class EarlyCompactor(
    MemberEnvironment environment, MvccStore store, AlarmStore alarms, Proposer proposer, SpaceLevels levels,
    Func<bool> isLeader)
{
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Lasting = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);

    private readonly Counter _compactions = environment.Metrics.Counter(
        "netcd_early_compactions_total", "Compactions that this member started to stay below the quota.");

    private readonly Gauge _lastCompaction = environment.Metrics.Gauge(
        "netcd_last_early_compaction_timestamp_seconds", "When this member last compacted early, or 0 if it has not.");

    private readonly Gauge _needsRetention = environment.Metrics.Gauge(
        "netcd_history_needs_retention", "1 if history that is never compacted fills half of the quota, otherwise 0.");

    private readonly TimeProvider _clock = environment.Clock;
    private readonly EarlyDefragmenter _defragmenter = new(store, levels, environment.Clock, environment.Log);
    private long? _compacted;
    private bool _needsMoreRoom;
    private long? _ownAlarmSince;

    public required HistoryMeter Meter { get; init; }

    public required BackupHold Backups { get; init; }

    private bool DiscardsHistory => environment.Options.HasRetention || store.CompactedRevision > 0;

    private bool IsFull => alarms.IsActive(AlarmType.Nospace) && store.Backend.Size > levels.Roomy;

    /// <summary>Runs until the member stops.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        for (TimeSpan delay = Interval; !cancellation.IsCancellationRequested && !environment.Files.IsRepairing;)
        {
            try
            {
                long revision = store.CurrentRevision;
                await Task.Delay(delay, _clock, cancellation);
                bool isFilling = store.CurrentRevision != revision && store.Backend.Size > levels.Quota / 4;
                delay = isFilling && DiscardsHistory ? BusyInterval : Interval;
                await StepAsync(cancellation);
            }
            catch (Exception e)
            {
                delay = RetryDelay;
                if (!cancellation.IsCancellationRequested && !store.Backend.Damage.IsFound)
                {
                    BackgroundTasks.Report(e, environment.Log, "early compaction");
                }
            }
        }
    }

    private async Task StepAsync(CancellationToken cancellation)
    {
        if (alarms.IsActive(AlarmType.Corrupt) || store.Backend.Damage.IsFound)
        {
            return;
        }

        await WarnIfNeededAsync(cancellation);
        if (environment.Options.CompactsEarly && DiscardsHistory && levels.CanMakeRoom)
        {
            await CompactIfNeededAsync(cancellation);

            // During an alarm, SpaceRecovery decides whether to defragment.
            if (!alarms.AnyActive)
            {
                await _defragmenter.RunIfNeededAsync();
            }
        }
    }

    private async Task WarnIfNeededAsync(CancellationToken cancellation)
    {
        long half = levels.Quota / 2;
        if (DiscardsHistory || environment.Options.AutoCompactionBytes > 0)
        {
            _needsRetention.Set(0);
        }
        else if (_needsRetention.Value == 0 && store.Backend.SizeInUse > half
            && await Meter.UpdateAsync(() => DiscardsHistory, cancellation) && Meter.History > half)
        {
            _needsRetention.Set(1);
            environment.Log.Warn(
                "history fills half of the quota and is never compacted, so the cluster will reject writes; set "
                + "--auto-compaction-retention=1h on every member, or Compaction.AutoRetention if it is embedded",
                [("history-size-bytes", Meter.History), ("quota-size-bytes", levels.Quota)]);
        }
    }

    private async Task CompactIfNeededAsync(CancellationToken cancellation)
    {
        bool isNearQuota = store.Backend.SizeInUse > (IsFull ? levels.Roomy : levels.NearlyFull);
        if (!IsResponsible() || !isNearQuota || !await Meter.UpdateAsync(static () => true, cancellation)
            || ChooseRevision() is not (> 0 and long wanted) || wanted <= store.CompactedRevision)
        {
            return;
        }

        if (environment.Options.AutoCompactionBytes > 0)
        {
            // An explicit size promises to keep the most recent history.
            await Task.Delay(SizeCompactor.KeptTime, _clock, cancellation);
        }

        long revision = await Backups.LimitAsync(wanted, IsFull, cancellation);
        if (revision > Math.Max(0, store.CompactedRevision) && IsResponsible())
        {
            await CompactAsync(revision);
        }

        if (store.CompactedRevision < wanted)
        {
            await Task.Delay(Interval, _clock, cancellation);
        }
    }

    // A follower acts if its alarm lasts, because the leader may have a larger quota or run another release.
    private bool IsResponsible()
    {
        bool hasAlarm = alarms.Get(AlarmType.Nospace).Any(alarm => alarm.MemberId == environment.Files.MemberId);
        _ownAlarmSince = hasAlarm ? _ownAlarmSince ?? _clock.GetTimestamp() : null;
        return isLeader() || (_ownAlarmSince is { } since && _clock.GetElapsedTime(since) >= LeaderTimeout);
    }

    /// <summary>Returns the revision that makes lasting room, or 0 if history is not what fills the database.</summary>
    private long ChooseRevision()
    {
        long live = Meter.InUse - Meter.History;

        // If the database has filled up soon after an early compaction, the writes need more room than it made.
        _needsMoreRoom = (_needsMoreRoom || IsFull) && _compacted is { } last && _clock.GetElapsedTime(last) < Lasting;
        long target = _needsMoreRoom ? 0 : levels.Target;
        long excess = Meter.InUse - Math.Max(target, live + ((levels.Roomy - live) / 4));
        return live <= levels.Roomy && excess > 0 && (IsFull || Meter.History >= Meter.InUse / 6)
            ? Math.Min(Meter.RevisionThatFrees(excess), store.CurrentRevision)
            : 0;
    }

    private async Task CompactAsync(long revision)
    {
        ApplyResult result =
            await proposer.ProposeAsync(InternalRequestKind.Compaction, new CompactionRequest { Revision = revision });
        if (result.Error == EtcdError.None)
        {
            _compacted = _clock.GetTimestamp();
            _compactions.Add();
            _lastCompaction.Set(_clock.GetUtcNow().ToUnixTimeSeconds());
            environment.Log.Warn(
                "compacted early because history was filling the quota; raise --quota-backend-bytes to keep more",
                [
                    ("revision", revision), ("current-revision", store.CurrentRevision),
                    ("history-size-bytes", Meter.History), ("quota-size-bytes", levels.Quota),
                ]);
        }
        else if (result.Error != EtcdError.Compacted)
        {
            environment.Log.Warn(
                "failed to compact early", [("revision", revision), ("error", result.Error.Message())]);
        }
    }
}
