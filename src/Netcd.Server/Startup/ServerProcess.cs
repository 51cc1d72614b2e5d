using System.Runtime.InteropServices;
using Netcd.Server.Classic.V2Proxy;
using Netcd.Server.Discovery;
using Netcd.Server.Hosting;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options.Validation;
using Netcd.Server.Startup.Parts;
using Netcd.Server.Startup.Process;
using Netcd.Server.World;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup;

/// <summary>
/// Runs a server process: starts the member, notifies systemd, waits for a signal or for the member to stop, and
/// returns the exit status.
/// </summary>
/// <param name="options">The validated settings.</param>
/// <param name="log">The log.</param>
/// <param name="metrics">Metrics of the process.</param>
/// <param name="factory">Creates the member.</param>
/// <param name="signals">Delivers SIGINT and SIGTERM.</param>
/// <param name="notifySocket">The value of <c>NOTIFY_SOCKET</c>, or null.</param>
internal sealed class ServerProcess(
    EtcdOptions options, ILog log, MetricRegistry metrics, IMemberFactory factory, ISignalSource signals, string? notifySocket)
{
    private const int Failed = 1;

    private readonly TaskCompletionSource<PosixSignal> _firstSignal = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private CpuProfile? _profile;

    /// <summary>Runs the server until it stops.</summary>
    /// <returns>The exit status. After a signal, the process is killed by that signal instead.</returns>
    public async Task<int> RunAsync()
    {
        using IDisposable listening = signals.Listen(OnSignal);
        if (!CpuProfile.TryBegin(options.Classic.CpuProfile, log, out _profile))
        {
            return Failed;
        }

        if (!DataDirCheck.Inspect(options, out bool isInitialized, log))
        {
            return Failed;
        }

        if (DataDirCheck.RunsAsProxy(options))
        {
            return await RunAsync(new HostedProxy(options, log, metrics));
        }

        StartupLog.Starting(options, isInitialized, log);
        EtcdOptions complete = options;
        if (!isInitialized)
        {
            complete = InitialClusterSource.Complete(options, log, out string error);
            error = error.Length > 0 ? error : BootstrapCheck.FirstError(complete);
            if (error.Length > 0)
            {
                return FailStart(error, null);
            }
        }

        return TryCreate(complete) is { } member ? await RunAsync(member) : Failed;
    }

    private async Task<int> RunAsync(IMember member)
    {
        Task start = member.StartAsync();
        if (member is HostedMember { NeedsOperator: var waiting }
            && await Task.WhenAny(start, _firstSignal.Task, waiting) == waiting)
        {
            // `systemctl restart` must return, because a takeover waits for the operator to restart the next member.
            SystemdNotifier.NotifyReady(notifySocket, log);
        }

        if (await IsSignaledBeforeAsync(start))
        {
            return await StopBySignalAsync(member);
        }

        if (start.Exception?.InnerException is MemberStartException { InnerException: ClusterFullException } && ReleaseDefaults.FallsBackToProxy(options))
        {
            return await FallBackAsync(member);
        }

        if (!await HasStartedAsync(member, start))
        {
            return Failed;
        }

        SystemdNotifier.NotifyReady(notifySocket, log);
        return await IsSignaledBeforeAsync(member.Stopped) ? await StopBySignalAsync(member) : await EndAsync(member);
    }

    private async Task<bool> IsSignaledBeforeAsync(Task other)
    {
        await Task.WhenAny(other, _firstSignal.Task);
        return _firstSignal.Task.IsCompleted;
    }

    /// <summary>
    /// Runs as a v2 proxy, because the discovery service already has all the members that it expects.
    /// </summary>
    private async Task<int> FallBackAsync(IMember member)
    {
        log.Warn("discovery cluster is full, falling back to proxy", [("discovery-url", options.Cluster.DiscoveryUrl)]);
        await StopAsync(member);
        if (Directory.Exists(options.MemberDir) && !DataDirCheck.IsMemberInitialized(options))
        {
            // A data directory must not hold both a member and a proxy.
            Directory.Delete(options.MemberDir, recursive: true);
        }

        return await RunAsync(new HostedProxy(options, log, metrics));
    }

    private IMember? TryCreate(EtcdOptions complete)
    {
        try
        {
            return factory.Create(complete, log, metrics);
        }
        catch (MemberStartException e)
        {
            FailStart(e.Message, null);
            return null;
        }
    }

    private async Task<bool> HasStartedAsync(IMember member, Task start)
    {
        try
        {
            await start;
            return true;
        }
        catch (MemberFaultedException e)
        {
            Fault(e);
            return false;
        }
        catch (OperationCanceledException) when (!_firstSignal.Task.IsCompleted)
        {
            // The member stopped during startup because it was removed from its cluster.
            await EndAsync(member);
            FailStart(StartAdvice.AfterRemoval(options), null);
            return false;
        }
        catch (Exception e)
        {
            StartupLog.Closing(options, false, log);
            await StopAsync(member);
            StartupLog.Closing(options, true, log);
            FailStart(e.Message, e is MemberStartException ? null : e);
            return false;
        }
    }

    private int FailStart(string error, Exception? unexpected)
    {
        // etcd logs this as a warning, and then "discovery failed" whatever the cause.
        LogField[] details =
            unexpected is null ? [.. StartAdvice.For(error, options)] : [("stacktrace", unexpected.ToString())];
        log.Fatal("failed to start etcd", [("error", error), .. details]);
        return Failed;
    }

    private async Task<int> StopBySignalAsync(IMember member)
    {
        PosixSignal signal = await _firstSignal.Task;
        log.Info("received signal; shutting down", [("signal", signal == PosixSignal.SIGINT ? "interrupt" : "terminated")]);
        StartupLog.Closing(options, false, log);
        await StopAsync(member);
        StartupLog.Closing(options, true, log);
        _profile?.Write();
        signals.Die(signal);
        return 0;
    }

    private async Task<int> EndAsync(IMember member)
    {
        try
        {
            await member.Stopped;
            _profile?.Write();
            return 0;
        }
        catch (MemberFaultedException e)
        {
            Fault(e);
            return Failed;
        }
    }

    // There is no graceful stop here, because that would write state to disk that can no longer be trusted.
    private void Fault(MemberFaultedException e) =>
        log.Fatal(
            "the member cannot continue and is stopping; fix the cause and restart it",
            [
                ("error", e.Message), .. StartAdvice.For(e.Message, options), .. ProcessHeap.LimitBehind(e),
                ("stacktrace", e.InnerException?.ToString()),
            ]);

    private async Task StopAsync(IMember member)
    {
        try
        {
            await member.StopAsync();
        }
        catch (Exception e)
        {
            log.Error("failed to stop cleanly", [("error", e.Message), ("stacktrace", e.ToString())]);
        }
    }

    private void OnSignal(PosixSignal signal)
    {
        if (!_firstSignal.TrySetResult(signal))
        {
            log.Warn(
                "received another signal; stopping immediately",
                [("signal", signal == PosixSignal.SIGINT ? "interrupt" : "terminated")]);
            signals.Die(signal);
        }
    }
}
