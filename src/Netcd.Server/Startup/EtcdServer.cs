using System.Net.Sockets;
using Netcd.Backup.Catalog;
using Netcd.Backup.Recording;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Primitives.Native;
using Netcd.Rpc.Server;
using Netcd.Server.Classic.Standby;
using Netcd.Server.Classic.Timers;
using Netcd.Server.Discovery;
using Netcd.Server.Events;
using Netcd.Server.Grpc;
using Netcd.Server.Kubernetes;
using Netcd.Server.Lifecycle;
using Netcd.Server.Metrics;
using Netcd.Server.Startup.Parts;
using Netcd.Server.Tls;
using Netcd.Server.World;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Hosting;

/// <summary>
/// A member together with its client, peer and metrics ports. Open it, start it once, and dispose it to stop it.
/// </summary>
public sealed class EtcdServer : IAsyncDisposable
{
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(3);

    private readonly EtcdOptions _options;
    private readonly ILog _log;
    private readonly ServerListeners _listeners;
    private readonly RealWorld _world;
    private readonly PeerNetwork _peers;
    private readonly ServerApi _api;
    private readonly ServerOutputs _outputs;
    private readonly BackupRecorder? _backup;
    private readonly StatefulSetKeeper? _statefulSet;
    private readonly SettingWarnings _warnings;
    private readonly PeerUrlMonitor _address;
    private readonly MemberGuard _guard;
    private TaskCompletionSource? _stopped;

    // The last step of OpenAsync: connects the opened member to the listeners.
    private EtcdServer(EtcdOptions options, EtcdMember member, RealWorld world, PeerNetwork peers, ServerListeners listeners, ServerOutputs outputs, EventJournal events, ILog log, MetricRegistry metrics)
    {
        _options = options;
        _log = log;
        _listeners = listeners;
        _world = world;
        _peers = peers;
        _outputs = outputs;
        _backup = new MemberBackup(options, world, metrics, log).Build(member, outputs.Backups);
        _statefulSet = options.Cluster.StatefulSet is { Length: > 0 } name ? new(name, member, log) : null;
        Member = member;
        ServerMetrics.Register(metrics, options, member.Members, member.Maintenance, member.V2);
        _address = new PeerUrlMonitor(options, member.Members, log);
        _warnings = new SettingWarnings(options, member.Members, _address);
        _warnings.Register(metrics);
        if (!member.IsRepairing)
        {
            listeners.Status.Begin(member.Members, member.Maintenance, member.Fitness);
        }

        _guard = new MemberGuard(member.Members, member.Fitness, options.Raft.ElectionTimeout, TimeProvider.System);
        _api = new ServerApi(member, options, listeners, _guard, peers, outputs.Audit, events, metrics, log);
        StartMonitors(TimeProvider.System);
        peers.Open(listeners.PeerHttp, member, hasAdmin: options.Classic.IsUsed, outputs.Audit, _api.OperatorRoute);
    }

    /// <summary>
    /// Binds all ports, opens the data directory and builds the server. A member without data first contacts the other
    /// members. Health, metrics and version requests are served as soon as the ports are bound. Other requests wait
    /// until <see cref="StartAsync"/> completes.
    /// </summary>
    /// <exception cref="BootstrapException">The settings, the files and the cluster contradict each other.</exception>
    /// <exception cref="IncompatibleClusterException">
    /// The emulated etcd version is incompatible with the cluster version.
    /// </exception>
    /// <exception cref="IOException">A port is taken, a file is damaged or the disk fails.</exception>
    /// <exception cref="InvalidDataException">A TLS file is missing or broken, or a URL needs TLS that is not set up.</exception>
    /// <exception cref="MemberStartException">A setting is invalid.</exception>
    /// <exception cref="OperationCanceledException">
    /// Canceled while waiting for other members or for the data directory.
    /// </exception>
    public static Task<EtcdServer> OpenAsync(EtcdOptions options, IDisk disk, ILog log, MetricRegistry metrics, CancellationToken cancellation) =>
        OpenAsync(options, new ServerDependencies(disk, log, metrics), cancellation);

    /// <summary>Opens a server with the given disk, clock and peer network.</summary>
    /// <param name="options">The validated settings.</param>
    /// <param name="dependencies">The disk, log, metrics, clock and peer network to use.</param>
    /// <param name="cancellation">Cancels the wait for other members.</param>
    internal static async Task<EtcdServer> OpenAsync(EtcdOptions options, ServerDependencies dependencies, CancellationToken cancellation)
    {
        // Here and below, the step before may have ended with a request to another server.
        await DiskWait.LeaveServingThread();
        ILog log = dependencies.Log;
        MetricRegistry metrics = dependencies.Metrics;
        if (options.MemoryLock && LibC.LockMemory() is { Length: > 0 } error)
        {
            throw new MemberStartException(
                $"failed to lock the process memory: {error}; --memory-mlock requires the CAP_IPC_LOCK capability or "
                + "an unlimited RLIMIT_MEMLOCK");
        }

        if (options.V2.EmulationPrefix.Length > 0)
        {
            throw new BootstrapException(
                "V2Options.EmulationPrefix must be empty, because netcd does not support the v2 API over v3 keys");
        }

        // Load the files that the settings name first, so that a mistake there leaves the data directory untouched.
        TlsEndpoint? clientTls = TlsEndpoint.OfClients(options, log);
        TlsEndpoint? peerTls = TlsEndpoint.OfPeers(options, log);
        var listeners = new ServerListeners(options, clientTls, peerTls, metrics, log);
        MachineMetrics.Register(metrics, options, clientTls, peerTls);
        var peers = new PeerNetwork(options, peerTls, dependencies);
        var outputs = ServerOutputs.Open(options, dependencies);
        var world = new RealWorld(dependencies.Disk, dependencies.ExpiryClock, !dependencies.HasFastDisk);
        try
        {
            // Ports come before data, so that a port conflict changes nothing and /health responds during startup.
            await listeners.OpenAsync(cancellation);
            options = await dependencies.PrepareAsync(BoundPorts.Fill(options, listeners.Clients.Listeners, listeners.Peers.Listeners));
            await DiskWait.LeaveServingThread();
            MemberOptions settings = MemberSettings.Of(options) with
            {
                AuthTokens = AuthTokenSettings.Build(options.Auth, dependencies.ExpiryClock, log),
                Discovery = InitialClusterSource.Of(options, log),
            };
            if (dependencies.Peers is not null)
            {
                // No name server knows the members of a cluster in memory, and asking one can take minutes.
                settings = settings with { TrustsFirstStart = true, PeerUrlComparer = ExactUrls.Instance };
            }

            BackupSurvey? backups = outputs.Backups is { } archive ? new(archive.Store, world, log) : null;
            EtcdMember member = await MemberStart.OpenAsync(
                settings, world, peers.Transport, peers.Calls, backups, metrics, log, cancellation);
            AuthTokenSettings.Register(metrics, settings.AuthTokens, () => member.Auth.View.IsEnabled);
            return new EtcdServer(options, member, world, peers, listeners, outputs, dependencies.Events, log, metrics);
        }
        catch
        {
            await listeners.DisposeAsync();
            await outputs.DisposeAsync();
            peers.Dispose();
            world.Dispose();
            throw;
        }
    }

    /// <summary>The member that the server runs.</summary>
    internal EtcdMember Member { get; }

    /// <summary>The settings with which a restart binds the same ports, even if the system chose them.</summary>
    internal EtcdOptions OptionsForRestart =>
        BoundPorts.Keep(_options, _listeners.Clients.Listeners, _listeners.Peers.Listeners);

    /// <summary>The client and metrics listeners, with the ports that were bound.</summary>
    internal IEnumerable<RpcListener> ClientListeners => _listeners.Clients.Listeners.Where(static listener => listener.BoundEndPoint is not null);

    /// <inheritdoc cref="ServerListeners.Gateway"/>
    internal LocalChannel Gateway => _listeners.Gateway;

    /// <summary>
    /// Starts the member, waits until it has published its attributes to the cluster, and then serves clients.
    /// </summary>
    /// <exception cref="IOException">A peer port is in use.</exception>
    /// <exception cref="OperationCanceledException">
    /// Canceled before the member had published its attributes.
    /// </exception>
    /// <exception cref="MemberFaultedException">
    /// The Raft log could not be replayed. If the cause is a <see cref="MemberRestartException"/>, dispose the server
    /// and open it again.
    /// </exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        RootAccount.Prepare(Member, _options.Auth);
        var start = new MemberStart(Member) { OpenPeerPortAsync = OpenPeerPortAsync, OnRunning = OnRunning };
        ThrowIfFaulted(await start.RunAsync(cancellation));
        if (_options.Auth.RootPassword is not null)
        {
            ThrowIfFaulted(await start.WaitAsync(EnableRootAsync(cancellation), cancellation));
            _listeners.Peers.Open();
        }

        _warnings.Write(_log);

        // Client requests that arrived during startup have been waiting, and are served from here on.
        _backup?.Start();
        _statefulSet?.Start();
        _api.Begin();
        _listeners.Clients.Open();
        _listeners.ClientHttp.Open(_api.HttpEndpoints);
        _log.Info("ready to serve client requests");
        foreach (RpcListener listener in ClientListeners.Where(static listener => listener.Name != StartupLog.MetricsTraffic))
        {
            StartupLog.Serving(listener.Name, Options.Validation.EndPoints.Format(listener.BoundEndPoint), listener.Tls is not null, _log);
        }
    }

    /// <summary>
    /// Transfers leadership, stops listening, gives running calls three seconds to finish and stops the member. If
    /// remote clients have watches or similar calls open, it first keeps serving for three seconds.
    /// </summary>
    public ValueTask DisposeAsync() => StopAsync(DrainTime, Member.Transfer.LeaveAsync);

    /// <summary>Opens a gRPC connection without a socket. Calls wait until the server has started.</summary>
    /// <exception cref="SocketException">The server has stopped.</exception>
    internal ValueTask<Stream> DialAsync() => _stopped is null ? _listeners.Clients.DialAsync(_listeners.InProcess) : throw new SocketException((int)SocketError.ConnectionRefused);

    /// <summary>Stops the server. A second caller waits until the first call has finished.</summary>
    /// <param name="drain">How long running calls may take. Zero closes all connections immediately.</param>
    /// <param name="leaveAsync">Transfers leadership. It runs before the clients are disconnected.</param>
    internal async ValueTask StopAsync(TimeSpan drain, Func<Task> leaveAsync)
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref _stopped, stopped, null) is { } first)
        {
            await first.Task;
            return;
        }

        try
        {
            await EndAsync(drain, leaveAsync);
        }
        finally
        {
            stopped.SetResult();
        }
    }

    private void StartMonitors(TimeProvider clock)
    {
        new QuorumMonitor(Member.Members, _options.Cluster.InitialCluster, clock, _log)
        {
            Address = _address,
            CertificateFile = _options.Tls.Peer.CertFile,
        }.Start(Member.Tasks);
        if (_options.Classic.IsUsed)
        {
            new ActiveSizeMonitor(Member.Members, Member.V2, Member.Auth, _options.Classic.Size, clock, _log)
                .Start(Member.Tasks);
        }

        if (_options.Classic.GraphiteHost is { Length: > 0 } host)
        {
            new GraphiteSender(host, _options.Name, _peers.Statistics.Timers!, clock, _log).Start(Member.Tasks);
        }
    }

    private async Task EndAsync(TimeSpan drain, Func<Task> leaveAsync)
    {
        // Leadership moves first, so that clients which reconnect elsewhere find a leader there.
        await leaveAsync();
        bool wasLeader = Member.Raft.View.IsLeader;
        if (_guard.HasLastingClients)
        {
            // In a rolling restart, these clients need this time to reconnect to the previous member.
            await Task.Delay(drain, _world.Clock);
        }

        _listeners.ClientHttp.Close();
        _listeners.ConsoleHttp.Close();
        await _api.EndLiveViewsAsync();
        _guard.Dispose();
        Member.V2.Store.Watches.Close();
        await _listeners.Clients.StopAsync(drain);
        await (_statefulSet?.StopAsync() ?? Task.CompletedTask);
        if (Member.Raft.View.IsLeader && !wasLeader)
        {
            // Another member that is stopping has handed over to this one in the meantime.
            await leaveAsync();
        }

        await (_backup?.StopAsync() ?? Task.CompletedTask);
        Task stopped = Task.Run(Member.Stop);
        await stopped.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        RpcListener[] peers = [.. _listeners.Peers.Listeners.Where(static listener => listener.BoundEndPoint is not null)];
        Array.ForEach(peers, peer => StartupLog.PeerTraffic("stopping serving", peer, _log));
        await _listeners.Peers.StopAsync(TimeSpan.Zero);
        Array.ForEach(peers, peer => StartupLog.PeerTraffic("stopped serving", peer, _log));
        _peers.Dispose();
        await _api.DisposeAsync();
        await _outputs.DisposeAsync();
        _world.Dispose();

        // A disk error is thrown only now, so that it leaves no port or thread behind.
        await stopped;
    }

    private async Task OpenPeerPortAsync(CancellationToken cancellation)
    {
        await _listeners.Peers.StartAsync(cancellation);
        foreach (RpcListener listener in _listeners.Peers.Listeners)
        {
            StartupLog.PeerTraffic("serving", listener, _log);
        }

        if (Member.IsRepairing)
        {
            // Clients are sent elsewhere until the member asks for a restart.
            _listeners.Status.BeginRepair(Member.DescribeRepair);
            _listeners.ClientHttp.Close();
            _listeners.ConsoleHttp.Close();
            return;
        }

        StartupLog.Member(Member.Members, Member.Maintenance, _log);
        StartupLog.Release(_options, Member.Membership.Release, _log);
    }

    private void OnRunning()
    {
        Member.Tasks.Run("URL check", stopping =>
            _address.RunAsync(() => _api.ReachesItselfAsync().WaitAsync(stopping), TimeProvider.System, stopping));
        _api.OpenConsole(_listeners);
        StartupLog.NowServing(_options, MemberIds.ToText(Member.MemberId), _log);
    }

    private async Task EnableRootAsync(CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, Member.Stopping);
        await RootAccount.ApplyAsync(Member, _options.Auth, _log, ending.Token);
    }

    private static void ThrowIfFaulted(Exception? failure)
    {
        if (failure is not null)
        {
            throw new MemberFaultedException(failure);
        }
    }
}
