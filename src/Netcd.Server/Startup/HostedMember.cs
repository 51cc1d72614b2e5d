using System.Net.Sockets;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Server.Classic.Standby;
using Netcd.Server.Hosting;
using Netcd.Server.Lifecycle;
using Netcd.Server.Startup.Parts;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup;

/// <summary>
/// Runs one <see cref="EtcdServer"/> for a process or an embedding program. It stops the server when the member is
/// removed, restarts it when it asks for that, and reports errors that a user can fix as
/// <see cref="MemberStartException"/>.
/// </summary>
internal sealed class HostedMember(EtcdOptions options, IDisk disk, ILog log, MetricRegistry metrics) : IMember
{
    // This keeps a disk that damages every new copy from causing a busy loop.
    private static readonly TimeSpan RestartPause = TimeSpan.FromMilliseconds(100);

    private readonly ServerDependencies _dependencies = new(disk, log, metrics);
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _needsOperator = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IReadOnlyList<MetricFamily> _hostMetrics = metrics.Families;
    private Task _start = Task.CompletedTask;
    private volatile EtcdServer? _server;
    private EtcdOptions _options = options;
    private Task? _ending;

    /// <inheritdoc/>
    public Task Stopped => _stopped.Task;

    /// <inheritdoc cref="EtcdMember.NeedsOperator"/>
    internal Task NeedsOperator => _needsOperator.Task;

    /// <summary>Whether the member stopped because it was removed from its cluster.</summary>
    internal bool WasRemoved { get; private set; }

    /// <summary>The server, or null until it has opened its files.</summary>
    internal EtcdServer? Server => _server;

    /// <summary>The last known members of the cluster.</summary>
    internal Machine[] LastMachines => _server is null ? [] : Machine.AllOf(_server.Member.Members);

    /// <summary>
    /// Updates this member's peer URLs in the cluster if they differ from the options. Call it after startup.
    /// </summary>
    internal async Task<EtcdError> RefreshPeerUrlsAsync()
    {
        EtcdMember member = _server!.Member;
        string[] own = [.. _options.Urls.AdvertisePeer.Select(static url => url.Text)];
        return member.Membership.View.Find(member.MemberId) is { } known && !MemberUrls.SameSet(known.PeerUrls, own)
            ? (await member.Members.ProposeUpdateAsync(member.MemberId, own)).Error
            : EtcdError.None;
    }

    /// <inheritdoc/>
    public Task StartAsync() => _start = Task.Run(OpenAndStartAsync);

    /// <inheritdoc/>
    public Task StopAsync() => _ending ??= EndAsync();

    private async Task OpenAndStartAsync()
    {
        try
        {
            OpenSslFault.ThrowIfAny();
            while (!await TryStartAsync())
            {
                await CloseForRestartAsync();
            }
        }
        catch (Exception e) when (e is BootstrapException or IncompatibleClusterException or IOException or SocketException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new MemberStartException(DataDirAccess.WithRemedy(e.Message, _options), e);
        }
    }

    /// <returns>False if the member has asked for a restart.</returns>
    private async Task<bool> TryStartAsync()
    {
        var isServing = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            var dependencies = _dependencies with { PrepareAsync = PrepareAsync };
            _server = await EtcdServer.OpenAsync(_options, dependencies, _stop.Token);
            _options = _server.OptionsForRestart;
            _ = WatchAsync(_server.Member, isServing.Task).Observe(log, "member supervisor");
            await _server.StartAsync(_stop.Token);
            isServing.SetResult(true);
            return true;
        }
        catch (Exception e)
            when (e is MemberRestartException or MemberFaultedException { InnerException: MemberRestartException })
        {
            log.Warn("restarting the member", [("reason", e.Message)]);
            return false;
        }
        finally
        {
            isServing.TrySetResult(false);
        }
    }

    private async Task CloseForRestartAsync()
    {
        if (_server is { } server)
        {
            await server.StopAsync(TimeSpan.Zero, server.Member.Transfer.LeaveAsync);
        }

        metrics.KeepOnly(_hostMetrics);
        await Task.Delay(RestartPause, _stop.Token);
    }

    private async Task RestartAsync(Exception reason)
    {
        try
        {
            log.Warn("restarting the member", [("reason", reason.Message)]);
            await CloseForRestartAsync();
            await OpenAndStartAsync();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // EndAsync completes Stopped.
        }
        catch (Exception e)
        {
            _stopped.TrySetException(e as MemberFaultedException ?? new MemberFaultedException(e));
        }
    }

    /// <summary>
    /// Creates the data directory, and joins the cluster if flags of etcd 0.x ask for that. This runs after the ports
    /// are bound, so that a server whose ports are taken changes neither the disk nor the cluster.
    /// </summary>
    private Task<EtcdOptions> PrepareAsync(EtcdOptions given)
    {
        DataDirCheck.Create(given.DataDir);
        return ClassicStart.JoinAsync(given, log, _stop.Token);
    }

    private async Task WatchAsync(EtcdMember member, Task<bool> isServing)
    {
        if (await Task.WhenAny(member.Faulted, member.Removed, member.NeedsOperator) == member.NeedsOperator)
        {
            _needsOperator.TrySetResult();
        }

        if (await Task.WhenAny(member.Faulted, member.Removed) == member.Faulted)
        {
            Exception reason = await member.Faulted;
            if (reason is not MemberRestartException)
            {
                _stopped.TrySetException(new MemberFaultedException(reason));
                if (!await isServing)
                {
                    // The start has reported the fault, and its caller has no member whose Stopped it could await.
                    _ = _stopped.Task.Exception;
                }
            }
            else if (await isServing)
            {
                // During startup, the start itself sees the fault and restarts.
                lock (_gate)
                {
                    _start = _stop.IsCancellationRequested ? _start : Task.Run(() => RestartAsync(reason));
                }
            }

            return;
        }

        log.Warn("server error", [("error", "the member has been permanently removed from the cluster")]);
        WasRemoved = true;
        await StopAsync();
    }

    private async Task EndAsync()
    {
        await _stop.CancelAsync();

        // The caller of StartAsync observes its result. Here, startup only needs to be over.
        Task start;
        lock (_gate)
        {
            start = _start;
        }

        await start.ContinueWith(static _ => { }, TaskScheduler.Default);
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _stopped.TrySetResult();
        _stop.Dispose();
    }
}
