using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Integrity;
using Netcd.Core.Maintenance;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Core.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.LocalMember;

/// <summary>Builds and runs the parts of a member that find and repair damaged data.</summary>
internal sealed class IntegrityTasks
{
    private static readonly TimeSpan DivergenceInterval = TimeSpan.FromMinutes(1);

    private readonly MemberEnvironment _environment;
    private readonly IntegrityMetrics _metrics;
    private readonly DivergenceCheck _divergence;
    private readonly Scrubber _scrubber;

    public IntegrityTasks(
        MemberEnvironment environment,
        MvccStore store,
        RaftLoop raft,
        WalLoop wal,
        SnapshotTaker snapshots,
        Proposer proposer)
    {
        _environment = environment;
        (MemberOptions options, IWorld world, BootstrappedMember files, _, _, _, ILog log) = environment;
        var peers = new PeerHashes(files.Membership, environment.Calls);
        _metrics = new IntegrityMetrics(environment.Metrics);
        _divergence = new DivergenceCheck(store, files.Membership, peers, world, log);
        _scrubber = new Scrubber(options, files, wal, world, _metrics, log)
        {
            Renewal = new LogRenewal(files, wal, snapshots, proposer, world, log) { Metrics = _metrics },
            Divergence = _divergence,
        };
        Response = new DamageResponse(options, store, files.Membership, raft, world, log);
        Repair = files.IsRepairing ? new DatabaseRepair(options, files, raft, wal, world, log) { Peers = peers } : null;
        _metrics.Observe(() => files.Backend.Damage.Pages, () => _divergence.Divergent);
        _metrics.Repairing.Set(files.IsRepairing ? 1 : 0);
        _metrics.Progress.Set(1);
        _metrics.SetAside.Set(DamagedFiles.Count(world.Disk, options));
    }

    /// <summary>Reacts to damage in the database.</summary>
    public DamageResponse Response { get; }

    /// <summary>Waits for a new database. It is null unless the member has started without one.</summary>
    public DatabaseRepair? Repair { get; }

    /// <summary>Starts the tasks.</summary>
    /// <param name="stop">Is called with the reason when the member must stop or restart.</param>
    /// <param name="cancellation">Ends the tasks.</param>
    public void Start(Action<Exception> stop, CancellationToken cancellation)
    {
        if (Repair is { } repair)
        {
            _ = RunAsync("leadership transfer", () => repair.AvoidLeadingAsync(cancellation));
            _ = StopAfterAsync(repair.RunAsync(cancellation));
            return;
        }

        TimeSpan scrubs = _environment.Options.ScrubInterval;
        TimeSpan interval = scrubs > TimeSpan.Zero && scrubs < DivergenceInterval ? scrubs : DivergenceInterval;
        _ = RunAsync("scrubber", () => _scrubber.RunAsync(cancellation));
        _ = RunAsync("divergence check", () => _divergence.RunAsync(interval, cancellation));
        _ = StopAfterAsync(Response.RunAsync(cancellation));

        async Task RunAsync(string name, Func<Task> work)
        {
            try
            {
                await work();
            }
            catch (Exception e)
            {
                // After the member has stopped, a task can fail in any way.
                if (!cancellation.IsCancellationRequested)
                {
                    BackgroundTasks.Report(e, _environment.Log, name);
                }
            }
        }

        async Task StopAfterAsync(Task<Exception> work)
        {
            Exception reason;
            try
            {
                reason = await work;
            }
            catch (Exception e)
            {
                reason = e;
            }

            if (!cancellation.IsCancellationRequested)
            {
                stop(reason);
            }
        }
    }
}
