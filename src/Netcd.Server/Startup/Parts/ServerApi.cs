using Netcd.Core.Host;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Health;
using Netcd.Rpc.Http;
using Netcd.Rpc.Server;
using Netcd.Server.Audit;
using Netcd.Server.Calls;
using Netcd.Server.Events;
using Netcd.Server.Grpc;
using Netcd.Server.Hosting;
using Netcd.Server.Http;
using Netcd.Server.Limits;
using Netcd.Server.Listeners;
using Netcd.Server.Metrics;
using Netcd.Server.Refusals;
using Netcd.Server.Sharing;
using Netcd.Server.Tracing;
using Netcd.Server.WebConsole;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>Connects the listeners to a member: its gRPC services, their interceptors and the HTTP endpoints.</summary>
internal sealed class ServerApi : IAsyncDisposable
{
    private readonly EtcdOptions _options;
    private readonly ILog _log;
    private readonly MemberConsole? _console;
    private readonly bool _consoleHasOwnUrl;
    private readonly SharingService _sharing;

    /// <summary>Registers the services and interceptors. Nothing is served until the listeners are opened.</summary>
    /// <param name="member">The member.</param>
    /// <param name="options">The server's settings.</param>
    /// <param name="listeners">The listeners to register with.</param>
    /// <param name="guard">Rejects calls that the member cannot currently serve.</param>
    /// <param name="network">The connections to the other members.</param>
    /// <param name="audit">The audit log, or null.</param>
    /// <param name="events">Keeps the recent events of the cluster.</param>
    /// <param name="metrics">Counts calls and requests.</param>
    /// <param name="log">The log.</param>
    public ServerApi(EtcdMember member, EtcdOptions options, ServerListeners listeners, MemberGuard guard, PeerNetwork network, AuditLog? audit, EventJournal events, MetricRegistry metrics, ILog log)
    {
        _options = options;
        _consoleHasOwnUrl = options.Urls.ListenConsole.Count > 0;
        _log = log;
        var callers = new CallerAuthenticator(member.Auth, options.Tls.Client.ClientCertAuth);
        var scheduling = new CallScheduling(member.Scheduler, callers);
        listeners.ClientOptions.Resources = listeners.PeerOptions.Resources = scheduling;
        RateLimiter? rates = options.Limits is { MaxUserRate: > 0 } or { MaxConnectionRate: > 0 } ? new(options.Limits, callers, TimeProvider.System, metrics) : null;
        InflightLimiter? inflight = options.Limits.MaxInflightBytes > 0 ? new(options.Limits.MaxInflightBytes, metrics) : null;
        var stages = new SlowStages(metrics, TimeProvider.System);
        member.Raft.ViewChanged += stages.OnViewChanged;
        CallAudit? callAudit = audit is null ? null : new CallAudit(audit, callers);
        MemberServices.Register(
            listeners.Services, member, callers, scheduling, inflight, new HealthService(), options, metrics, log, callAudit);
        var credentials = new ClientCredentials(
            member.Auth, listeners.ClientTls, listeners.PeerTls, member.Environment.World.ExpiryClock, metrics);
        _sharing = new SharingService(
            member, options, callers, scheduling, credentials, network.Http, audit, events, metrics, log);
        _sharing.Register(listeners.Services);
        RecentCalls? recent = null;
        if (options.Http.EnableConsole)
        {
            recent = new RecentCalls(stages, TimeProvider.System);
            _console = new MemberConsole(member, options, callers, recent, _sharing, remote => listeners.Clients.DialAsync(listeners.InProcess, remote), metrics);
        }

        var endpoints = new ClientEndpoints(
            member, options, listeners.Gateway, _consoleHasOwnUrl ? null : _console?.Handler, listeners.Status,
            network.Statistics, audit, metrics, log);
        HttpEndpoints = endpoints.Client;
        Connect(guard, member, listeners, endpoints.Classic);
        var calls = new GrpcMetrics(metrics, listeners.Services, TimeProvider.System, options.Monitoring.ExtensiveMetrics);
        RpcInterceptor?[] interceptors =
        [
            calls,
            guard,
            new SlowCallLog(options.Limits.WarningUnaryRequestDuration, stages, recent, callers, TimeProvider.System, log),
            options.Monitoring is { EnableTracing: true, TracingSamplesPerMillion: var samples }
                ? new CallTracing(samples, member.Members.Release, TimeProvider.System)
                : null,
            callAudit,
            _sharing.Accounting,
            rates,
            inflight,
        ];

        if (PeerPortFilter.IsNeeded(options, member.Members.Release))
        {
            listeners.PeerOptions.Interceptors.Add(new PeerPortFilter());
        }

        foreach (RpcServerOptions side in (RpcServerOptions[])[listeners.ClientOptions, listeners.PeerOptions])
        {
            side.Admission = guard.Before(
                _sharing.Throttles.After(rates is null ? callers.WaitForTokenAsync : rates.AdmitAsync),
                callers.AwaitsLogin);
            foreach (RpcInterceptor interceptor in interceptors.OfType<RpcInterceptor>())
            {
                side.Interceptors.Add(interceptor);
            }
        }
    }

    /// <summary>The HTTP endpoints of the client ports.</summary>
    public IHttpHandler HttpEndpoints { get; }

    /// <summary>The endpoint of the peer ports at which other members pass on the calls of operators.</summary>
    public KeyValuePair<string, IHttpHandler> OperatorRoute => new(OperatorEndpoint.Path, _sharing.PeerEndpoint);

    /// <summary>
    /// Starts serving the console. This happens before the member has a quorum, because that is when users most need
    /// it.
    /// </summary>
    public void OpenConsole(ServerListeners listeners)
    {
        if (_console is null)
        {
            return;
        }

        var guarded = new AccessControl(_options, _console.Handler, _log);
        if (!_consoleHasOwnUrl)
        {
            listeners.ClientHttp.Open(ConsoleHandler.Path, guarded);
        }

        listeners.ConsoleHttp.Open(guarded);
    }

    /// <inheritdoc cref="OperatorCalls.ReachesItselfAsync"/>
    public Task<bool> ReachesItselfAsync() => _sharing.Members.ReachesItselfAsync();

    /// <summary>Signals that the member has caught up with its cluster.</summary>
    public void Begin() => _sharing.Times.Begin();

    /// <inheritdoc cref="MemberConsole.EndLiveViewsAsync"/>
    public Task EndLiveViewsAsync() => _console?.EndLiveViewsAsync() ?? Task.CompletedTask;

    /// <summary>Closes the console. Stop the listeners first.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_console is not null)
        {
            await _console.DisposeAsync();
        }
    }

    /// <summary>Makes the ports follow the guard's decision.</summary>
    private static void Connect(MemberGuard guard, EtcdMember member, ServerListeners listeners, ClassicGuard? classic)
    {
        new RequestScreen(guard.Admission, member.Kv).Install(listeners.Services);
        guard.Checked += service =>
        {
            GrpcAccess access = service.Refusal is null ? GrpcAccess.All
                : service.ClosesConnections ? GrpcAccess.None
                : GrpcAccess.NetcdOnly;
            if (access != listeners.Clients.Access && !service.IsEnding)
            {
                listeners.Clients.LimitGrpc(access);
            }

            listeners.ClientHttp.Refuse(service.Refusal is not null);
            classic?.Apply(service);
        };
        member.State.Changed += rules =>
        {
            // A client resumes a watch at the last revision that it has heard of, which for a quiet key has long been
            // compacted. A member whose keys are still right therefore reports its revision before the watch ends.
            bool hasRightKeys = rules.Keys == KeyService.SerializableReads;
            if (hasRightKeys)
            {
                member.Watches.ReportProgress();
            }

            guard.Check(endsCalls: !hasRightKeys);
        };
        member.Raft.Disk.RefusingChanged += _ => guard.Check();
        guard.Check();
    }
}
