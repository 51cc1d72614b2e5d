using Netcd.Core.Duties.Space.AutoCompaction;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Duties.Space;

/// <summary>Compacts when the space loop asks for it, and warns about history that nothing compacts.</summary>
internal sealed class EarlyCompactor(
    MemberEnvironment environment, MvccStore store, SpaceAlarmTracker alarm, Proposer proposer, SpaceLevels levels)
{
    private readonly Counter _compactions = environment.Metrics.Counter(
        "netcd_early_compactions_total", "Compactions that this member started to stay below the quota or size limit.");

    private readonly Gauge _lastCompaction = environment.Metrics.Gauge(
        "netcd_last_early_compaction_timestamp_seconds", "When this member last compacted early, or 0 if it has not.");

    private readonly Gauge _needsRetention = environment.Metrics.Gauge(
        "netcd_history_needs_retention", "1 if history without a retention fills half of the quota, otherwise 0.");

    private readonly TimeProvider _clock = environment.Clock;
    private readonly RecentWrites _recent = new(environment.Clock);
    private readonly long _sizeLimit = environment.Options.AutoCompactionBytes;
    private readonly ClientCompactions _clients = new(store, environment.Clock);

    public required HistoryMeter Meter { get; init; }

    public required BackupHold Backups { get; init; }

    public bool DiscardsHistory => environment.Options.HasRetention || _clients.AreRegular;

    private EarlyCompactionRule Rule => field ??= new(Meter, _recent, levels, _sizeLimit, _clock);

    /// <summary>Notes the recent writes and compactions, and warns if a retention is needed.</summary>
    public async Task SampleAsync(CancellationToken cancellation)
    {
        _recent.Sample(store.CurrentRevision, store.Backend.SizeInUse);
        if (!environment.Options.HasRetention)
        {
            _clients.Sample();
        }

        long half = levels.Quota / 2;
        if (DiscardsHistory || _sizeLimit > 0)
        {
            _needsRetention.Set(0);
        }
        else if (_needsRetention.Value == 0 && store.Backend.SizeInUse > half
            && await Meter.UpdateAsync(() => DiscardsHistory || alarm.IsActive, cancellation) && Meter.History > half)
        {
            _needsRetention.Set(1);
            environment.Log.Warn(
                "history fills half of the quota and is not compacted regularly, so the cluster will reject writes; "
                + "set --auto-compaction-retention=1h on every member, or Compaction.AutoRetention if it is embedded",
                [("history-size-bytes", Meter.History), ("quota-size-bytes", levels.Quota)]);
        }
    }

    /// <summary>Compacts to the revision that makes enough room, unless no compaction would help.</summary>
    public async Task CompactAsync(SpaceDecision decision, SpaceFacts facts, CancellationToken cancellation)
    {
        if (!await Meter.UpdateAsync(static () => true, cancellation))
        {
            return;
        }

        // The writes that arrived during the measurement may have filled the database.
        bool isFull = decision.IsFull(facts with { HasAlarm = alarm.IsActive, Size = store.Backend.Size });
        long forQuota = decision.IsNearQuota(facts) ? Rule.ForQuota(isFull, store.Backend.Size) : 0;
        long forLimit = SpaceDecision.IsAboveLimit(facts) ? Rule.ForSizeLimit() : 0;
        long wanted = Math.Min(Math.Max(forQuota, forLimit), store.CurrentRevision);
        if (wanted <= Math.Max(0, store.CompactedRevision))
        {
            return;
        }

        long revision = await Backups.LimitAsync(wanted, isFull, cancellation);
        if (revision > Math.Max(0, store.CompactedRevision) && alarm.MayCompact)
        {
            await ProposeAsync(revision, isForQuota: forQuota >= wanted);
        }

        if (store.CompactedRevision < wanted)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), _clock, cancellation);
        }
    }

    private async Task ProposeAsync(long revision, bool isForQuota)
    {
        _clients.Own = revision;
        ApplyResult result =
            await proposer.ProposeAsync(InternalRequestKind.Compaction, new CompactionRequest { Revision = revision });
        if (result.Error == EtcdError.None)
        {
            Rule.OnCompacted();
            _compactions.Add();
            _lastCompaction.Set(_clock.GetUtcNow().ToUnixTimeSeconds());
            environment.Log.Warn(
                isForQuota
                    ? "compacted early because history was filling the quota; raise --quota-backend-bytes to keep more"
                    : "compacted early because the database exceeds --auto-compaction-size; raise it to keep more",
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
