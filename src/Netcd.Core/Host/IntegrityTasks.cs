using Netcd.Core.Bootstrap;
using Netcd.Core.Duties;
using Netcd.Core.Duties.Integrity;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Storage;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host;

/// <summary>Builds and runs the parts of a member that find and repair damaged data.</summary>
internal sealed class IntegrityTasks
{
    private static readonly TimeSpan DivergenceInterval = TimeSpan.FromMinutes(1);

    private readonly MemberEnvironment _environment;
    private readonly RepairPolicy _policy;
    private readonly DamageResponse _response;
    private readonly DivergenceCheck _divergence;
    private readonly Scrubber _scrubber;
    private readonly SetAsideMonitor _setAside;
    private readonly AgreementParts _parts;
    private readonly Action<Exception> _restart;
    private readonly DivergenceResponse _divergenceResponse;

    public IntegrityTasks(
        MemberEnvironment environment,
        MvccStore store,
        RaftLoop raft,
        WalLoop wal,
        SnapshotTaker snapshots,
        Proposer proposer,
        AgreementParts agreement,
        Action<Exception> restart)
    {
        DivergentMembers divergent = agreement.Divergent;
        (_environment, _parts, _restart) = (environment, agreement, restart);
        (MemberOptions options, IWorld world, BootstrappedMember files, _, _, _, ILog log) = environment;
        var peers = new PeerHashes(files.Membership, environment.Calls);
        var metrics = new IntegrityMetrics(environment.Metrics);
        _divergence = new DivergenceCheck(store, files.Membership, peers, world, log)
        {
            Divergent = divergent,
            Fingerprints = agreement.Check,
        };
        _scrubber = new Scrubber(options, files, wal, world, metrics, log)
        {
            Renewal = new LogRenewal(files, wal, snapshots, proposer, world, log) { Metrics = metrics },
            Audit = new FingerprintAudit(options, store, world, log) { Restart = restart },
            Divergence = _divergence,
            SaveKeyIndex = () => store.RequestCheckpoint(onlyIfStale: true),
        };
        _policy = files.Repairs ?? new RepairPolicy(world.Disk, files.Markers, options, log);
        Status = new RepairStatus(metrics, world.Clock, log);
        var context = new RepairContext(_policy, Status, peers, divergent, new SourceCheck(peers, divergent, raft));
        _response = new DamageResponse(options, store, HasOtherVoters, raft, environment.State, world, log)
        {
            Context = context,
        };
        Repair = environment.State.HasDatabase ? null
            : new(options, files, raft, wal, world, log) { Context = context };
        snapshots.AllowsWithoutDatabase = Repair is null ? null : Repair.TryAllowSnapshot;
        metrics.Observe(() => files.Backend.Damage.Pages, () => divergent.Ids);
        metrics.Observe(agreement.Outcome, environment.State);
        metrics.Observe(agreement.Check.Access);
        metrics.Repairing.Set(Repair is null ? 0 : 1);
        metrics.Progress.Set(1);
        _setAside = new SetAsideMonitor(environment, store);
        files.Backend.Replaced += _setAside.OnAdded;
        _divergenceResponse = new(options, files.Backend, agreement.Outcome, environment.State, world, log)
        {
            Policy = _policy,
            Limit = new DivergenceRepairLimit(files.Markers, world.Clock),
            OnCopied = _setAside.OnAdded,
        };
    }

    /// <summary>How far the member has applied its log.</summary>
    public required AppliedIndex Applied { get; init; }

    /// <summary>Reports what a repair waits for.</summary>
    public RepairStatus Status { get; }

    /// <summary>Waits for a new database. It is null unless the member has started without one.</summary>
    public DatabaseRepair? Repair { get; }

    /// <summary>Runs the initial corruption check, and asks for a restart if the member is outvoted.</summary>
    /// <returns>The reason why the member must not start, or null.</returns>
    public async Task<string?> CheckAtStartAsync(CorruptionChecker checker, CancellationToken cancellation)
    {
        var judge = new InitialCheck(_environment, _parts.Divergent, _parts.Outcome, _parts.Exchange);
        string? refusal = _environment is { Files.IsRestart: true, Options.InitialCorruptCheck: true }
            ? await checker.CheckAtStartAsync(judge, cancellation)
            : null;
        if (_divergenceResponse.Restart is { } reason)
        {
            _restart(reason);
        }

        return refusal;
    }

    /// <inheritdoc cref="DivergenceRepairLimit.ReadLast"/>
    public DateTimeOffset? ReadLastRepair() => _divergenceResponse.Limit.ReadLast();

    /// <inheritdoc cref="DivergenceResponse.SecureAsync"/>
    public Task SecureAsync(Difference cause) => _divergenceResponse.SecureAsync(cause);

    /// <summary>Turns the failure of a loop that needed damaged data into a repair, or adds advice to it.</summary>
    public Exception Explain(Exception reason) =>
        (reason as InvalidDatabaseException ?? reason.InnerException as InvalidDatabaseException) is { } damage
            ? _policy.OnUnusable(damage, HasOtherVoters())
            : reason;

    /// <inheritdoc cref="LogRenewal.CheckFiles"/>
    public void CheckFiles()
    {
        if (Repair is null)
        {
            _scrubber.Renewal.CheckFiles();
        }
    }

    /// <summary>Starts the tasks. Those that repair end with the reason why the member must restart.</summary>
    public void Start()
    {
        MemberTasks tasks = _environment.Tasks;
        tasks.Run("set-aside data", _setAside.RunAsync);
        if (Repair is { } repair)
        {
            tasks.RunVital("repair", async stopping => throw await repair.RunAsync(stopping));
            return;
        }

        TimeSpan scrubs = _environment.Options.ScrubInterval;
        TimeSpan interval = scrubs > TimeSpan.Zero && scrubs < DivergenceInterval ? scrubs : DivergenceInterval;
        tasks.Run("scrubber", _scrubber.RunAsync);
        tasks.Run("log renewal", _scrubber.Renewal.WatchAsync);
        tasks.Run("divergence check", stopping => _divergence.RunAsync(interval, stopping));
        tasks.Run("dispute check", stopping => _divergence.DecideDisputesAsync(_parts.Outcome, stopping));
        tasks.RunVital("damage response", async stopping => throw await _response.RunAsync(stopping));
        tasks.RunVital("divergence response", async stopping => throw await _divergenceResponse.RunAsync(stopping));
    }

    // While a member replays its WAL, its membership is one of the past, and may not have its peers yet.
    private bool HasOtherVoters()
    {
        BootstrappedMember files = _environment.Files;
        return (files.CanBeRepaired && Applied.Value < files.CommitIndex) || files.Membership.HasOtherVoters;
    }
}
