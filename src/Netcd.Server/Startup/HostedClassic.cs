using System.Net.Sockets;
using Netcd.Core.Bootstrap;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Server.Classic.Standby;
using Netcd.Server.Hosting;
using Netcd.Server.Lifecycle;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Standby;
using Netcd.Server.Tls;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup;

/// <summary>
/// Runs a server with the behavior of etcd 0.4. It is a standby while the cluster has enough members, and can switch
/// between standby and member at run time.
/// </summary>
internal sealed class HostedClassic(EtcdOptions options, IDisk disk, ILog log, MetricRegistry metrics) : IMember
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private HostedMember? _member;
    private StandbyServer? _standby;
    private Task _start = Task.CompletedTask;
    private Task _following = Task.CompletedTask;
    private Task? _ending;

    /// <inheritdoc/>
    public Task Stopped => _stopped.Task;

    /// <inheritdoc/>
    public Task StartAsync() => _start = Task.Run(RunAsync);

    /// <inheritdoc/>
    public Task StopAsync() => _ending ??= EndAsync();

    private async Task RunAsync()
    {
        try
        {
            if (options.Classic.DropData)
            {
                ClassicStart.SetDataAside(options, disk, log);
            }

            if (StandbyFile.Read(options.DataDir) is { IsRunning: true } left)
            {
                await StandByAsync(left.Cluster, left.SyncInterval);
            }
            else if (await FullClusterAsync() is { } full)
            {
                await StandByAsync(full.Members, full.Config.SyncInterval);
            }
            else
            {
                HostedMember member = NewMember(options, metrics);
                if (await StartsAsync(member))
                {
                    await TellNewAddressAsync(member);
                }
            }
        }
        catch (Exception e) when (e is BootstrapException or IOException or SocketException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new MemberStartException(e.Message, e);
        }

        _following = FollowAsync();
    }

    /// <summary>Returns the cluster that a new server is about to join, if that cluster is already full.</summary>
    private async Task<(SizeConfig Config, Machine[] Members)?> FullClusterAsync()
    {
        if (options.Classic.Peers.Count == 0 || WriteAheadLog.Exists(disk, options.EffectiveWalDir))
        {
            return null;
        }

        TlsEndpoint? tls = TlsEndpoint.OfPeers(options, log);
        using var http = new PeerHttpClient(new PeerTransportOptions { Tls = tls is null ? null : tls.ForClient });
        string scheme = tls is null ? "http://" : "https://";
        return await new ClusterSizeQuery(http, log).AskAsync(options.Classic.Peers.Select(peer => scheme + peer), _stop.Token) is { } answer
            && answer.Members.Length >= answer.Config.ActiveSize
            && !answer.Members.Any(m => options.Urls.AdvertisePeer.Any(url => url.Text == m.PeerUrl))
            ? answer
            : null;
    }

    /// <summary>
    /// In etcd 0.4, a member that restarts with <c>-peers</c> joins again, which updates its address.
    /// </summary>
    private async Task TellNewAddressAsync(HostedMember member)
    {
        if (options.Classic.Peers.Count > 0 && await member.RefreshPeerUrlsAsync() is not EtcdError.None and var error)
        {
            log.Warn("failed to publish the new peer address to the cluster", [("error", error.Message())]);
        }
    }

    private async Task StandByAsync(IReadOnlyList<Machine> cluster, double syncInterval)
    {
        _standby = new StandbyServer(options, cluster, syncInterval, log);
        await _standby.StartAsync(_stop.Token);
    }

    private async Task FollowAsync()
    {
        try
        {
            while (true)
            {
                if (_standby is not null)
                {
                    await PromoteAsync(_standby);
                }

                await _member!.Stopped;
                if (_ending is not null || !_member.WasRemoved)
                {
                    _stopped.TrySetResult();
                    return;
                }

                Machine[] cluster = _member.LastMachines;
                _member = null;
                log.Warn("this member was removed and is now a standby");
                await DiskWait.LeaveServingThread();
                ClassicStart.SetDataAside(options, disk, log);
                await StandByAsync(cluster, new SizeConfig().SyncInterval);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // EndAsync completes Stopped.
        }
        catch (MemberFaultedException e)
        {
            _stopped.TrySetException(e);
        }
        catch (Exception e)
        {
            _stopped.TrySetException(new MemberFaultedException(e));
        }
    }

    /// <summary>Creates a member, unless shutdown has begun. Shutdown stops only the member that exists then.</summary>
    private HostedMember NewMember(EtcdOptions settings, MetricRegistry registry)
    {
        lock (_lock)
        {
            _stop.Token.ThrowIfCancellationRequested();
            return _member = new HostedMember(settings, disk, log, registry);
        }
    }

    /// <summary>
    /// Starts a member. Returns false if it was removed before it served, so that it becomes a standby.
    /// </summary>
    private static async Task<bool> StartsAsync(HostedMember member)
    {
        try
        {
            await member.StartAsync();
            return true;
        }
        catch (OperationCanceledException) when (member.WasRemoved)
        {
            return false;
        }
    }

    private async Task PromoteAsync(StandbyServer standby)
    {
        EtcdOptions joining = await standby.UntilPromotedAsync(_stop.Token);
        await standby.DisposeAsync();
        _standby = null;
        log.Info("this standby is becoming a member");

        // The metrics of an earlier run as a member are bound to that run's objects.
        await StartsAsync(NewMember(joining with { Classic = joining.Classic with { Peers = [], DropData = false } }, new MetricRegistry()));
        standby.Leave();
    }

    private async Task EndAsync()
    {
        await _stop.CancelAsync();

        // A starting member can wait for its cluster indefinitely, so it is stopped first.
        HostedMember? member;
        lock (_lock)
        {
            member = _member;
        }

        if (member is not null)
        {
            await member.StopAsync();
        }

        // The caller of StartAsync observes its result. Here, startup only needs to be over.
        await _start.ContinueWith(static _ => { }, TaskScheduler.Default);
        await _following;
        if (_standby is not null)
        {
            await _standby.DisposeAsync();
        }

        _stopped.TrySetResult();
        _stop.Dispose();
    }
}
