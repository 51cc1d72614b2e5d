using Netcd.Core.Bootstrap;
using Netcd.Core.Duties;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Storage;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Host;

/// <summary>
/// The sequence of a start. Every host calls <see cref="OpenAsync"/>, connects the member to its ports, and calls
/// <see cref="RunAsync"/>. If that fails, the host must stop the member.
/// </summary>
internal sealed class MemberStart(EtcdMember member)
{
    /// <summary>Begins to accept the connections of peers. It is null for a host without a peer port.</summary>
    public Func<CancellationToken, Task>? OpenPeerPortAsync { get; init; }

    /// <summary>Is called once a member with a database takes part in Raft, unless it is null.</summary>
    public Action? OnRunning { get; init; }

    /// <summary>Opens or creates the files, and builds the member. One without data asks its peers first.</summary>
    /// <exception cref="BootstrapException">Settings, files and cluster contradict each other.</exception>
    /// <exception cref="Membership.IncompatibleClusterException">The data is of a newer cluster.</exception>
    /// <exception cref="MemberRestartException">The database is damaged, and the next start repairs it.</exception>
    /// <exception cref="IOException">A file is damaged or the disk fails.</exception>
    public static async Task<EtcdMember> OpenAsync(
        MemberOptions options, IWorld world, IPeerTransport peers, IPeerCalls calls, IEarlierBackups? backups,
        MetricRegistry metrics, ILog log, CancellationToken cancellation = default)
    {
        // The files are opened before the member exists. Until then, no entry is applied and no client is served.
        EtcdMember? member = null;
        var faults = new MemberFaults(failure =>
        {
            StartGuards.Report((failure as BootstrapException)?.Guard, log);
            return member is null ? failure : member.Judge(failure);
        });
        var tasks = new MemberTasks(log, faults.Report);
        world = new MemberWorld(world, tasks);
        var pace = new MaintenancePace(world.Clock, options.FairScheduling, metrics);
        var hooks = new BackendHooks(faults.Report, () => member?.EnsureAppliedIsDurable(), pace);
        var keyIndex = new CheckpointLoad(world, MemberFiles.KeyIndexPath(options));
        var files = new MemberFiles(options, world, metrics, log, hooks);
        var bootstrap = new MemberBootstrap(files, options, world, calls, backups, log);
        BootstrappedMember opened = await ReportAsync(bootstrap.RunAsync(cancellation), log);
        try
        {
            MemberEnvironment environment = new(options, world, opened, peers, calls, metrics, log) { Tasks = tasks };
            return member = new EtcdMember(environment, keyIndex, faults);
        }
        catch (InvalidDatabaseException e)
        {
            opened.Wal.Dispose();
            opened.Backend.Discard();
            throw opened.Repairs?.OnUnusable(e, opened.CanBeRepaired) ?? RecoveryAdvice.ForDamage(e, options);
        }
    }

    /// <summary>Starts the member, and waits until it has caught up with a quorum and may accept clients.</summary>
    /// <returns>Null, or the failure that ended the member first. A repair always ends with one.</returns>
    /// <exception cref="BootstrapException">A guard has objected.</exception>
    /// <exception cref="OperationCanceledException">The start was canceled, or the member was stopped.</exception>
    public Task<Exception?> RunAsync(CancellationToken cancellation) =>
        ReportAsync(ServeAsync(cancellation), member.Environment.Log);

    /// <summary>Runs only the first part of <see cref="RunAsync"/>, after which the member replays its log.</summary>
    /// <returns>False if the member has failed before that.</returns>
    public async Task<bool> BeginAsync(CancellationToken cancellation)
    {
        await StartGuards.RunAsync(guard => guard.BeforePeers?.Invoke(member, cancellation));
        await (OpenPeerPortAsync?.Invoke(cancellation) ?? Task.CompletedTask);
        if (!member.IsRepairing)
        {
            ulong threshold = member.Environment.Options.BootstrapDefragThresholdMegabytes;
            await StartDefragmentation.RunAsync(member.Backend, threshold, member.Environment.Log);
            await StartGuards.RunAsync(guard => guard.BeforeRaft?.Invoke(member, cancellation));
        }

        if (member.Faulted.IsCompleted)
        {
            return false;
        }

        member.Start();
        return true;
    }

    /// <summary>Waits for a step of the start, unless the member fails first.</summary>
    /// <returns>Null, or that failure.</returns>
    public async Task<Exception?> WaitAsync(Task step, CancellationToken cancellation)
    {
        // A step cannot be interrupted while it waits for the cluster, so this only stops waiting for it.
        await member.Faulted.WaitOrAsync(step.WaitOrCancelAsync(cancellation));
        return member.Faulted.IsCompleted ? await member.Faulted : null;
    }

    private static async Task<T> ReportAsync<T>(Task<T> steps, ILog log)
    {
        try
        {
            return await steps;
        }
        catch (BootstrapException e)
        {
            StartGuards.Report(e.Guard, log);
            throw;
        }
    }

    private async Task<Exception?> ServeAsync(CancellationToken cancellation)
    {
        if (!await BeginAsync(cancellation) || member.IsRepairing)
        {
            await member.Faulted.WaitOrCancelAsync(cancellation);
            return await member.Faulted;
        }

        OnRunning?.Invoke();

        // A divergent member may never catch up, but must accept clients so that its data can be saved.
        Task published = member.Announcer.PublishAttributesAsync(cancellation);
        if (await WaitAsync(published.WaitOrAsync(member.RefusesKeys), cancellation) is { } failure)
        {
            return failure;
        }

        await StartGuards.RunAsync(guard => guard.BeforeClients?.Invoke(member, cancellation));
        return null;
    }
}
