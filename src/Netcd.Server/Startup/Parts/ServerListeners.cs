using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Server;
using Netcd.Server.Hosting;
using Netcd.Server.Http;
using Netcd.Server.Lifecycle;
using Netcd.Server.Listeners;
using Netcd.Server.Metrics;
using Netcd.Server.Options.Validation;
using Netcd.Server.Refusals;
using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>
/// The ports of a server. They are bound before the member exists, and serve only health, metrics and version requests
/// until it is ready.
/// </summary>
internal sealed class ServerListeners : IAsyncDisposable
{
    private const int GrpcOverhead = 512 << 10;
    private static readonly TimeSpan GrpcMinPingInterval = TimeSpan.FromMinutes(5);

    private readonly ILog _log;
    private readonly DescriptorBudget? _budget = DescriptorBudget.OfProcess();

    /// <summary>Creates the listeners without binding them.</summary>
    /// <param name="options">The server's settings.</param>
    /// <param name="clientTls">TLS of client and metrics ports; null for none.</param>
    /// <param name="peerTls">TLS of the peer ports; null for none.</param>
    /// <param name="metrics">Shown at /metrics.</param>
    /// <param name="log">The log.</param>
    /// <exception cref="InvalidDataException">A URL needs TLS that is not set up.</exception>
    public ServerListeners(EtcdOptions options, TlsEndpoint? clientTls, TlsEndpoint? peerTls, MetricRegistry metrics, ILog log)
    {
        (ClientTls, PeerTls) = (clientTls, peerTls);
        _log = log;
        _budget?.Report(log);
        Status = new StatusEndpoints(options.Member.Release, metrics, log);
        InProcess = RpcListener.InProcess(Services);
        var early = new AccessControl(options, new PathRouter([.. Status.All, Status.Version]), log);
        ClientHttp = new StartingHandler(early, [.. Status.All.Select(static endpoint => endpoint.Key), Status.Version.Key]);
        PeerHttp = new StartingHandler(new PathRouter([]), []);

        // Peer ports can serve the gRPC API, so they must not accept calls before a requested password is set.
        PeerOptions = new RpcServerOptions
        {
            Log = log,
            OpensLater = options.Auth.RootPassword is not null,
            OnRejected = PeerErrorMetrics.RegisterIncoming(metrics, TimeProvider.System),
            MaxConnections = _budget?.Peers,
            MaxVisitors = DescriptorBudget.Visitors,
        };
        PeerListeners.Add(PeerOptions.Listeners, options, peerTls, Services, PeerHttp, log);
        ClientOptions = OptionsOfClients(options, log);
        AddClientListeners(options, new ClientListeners(options, clientTls, log));
        Peers = new RpcServer(PeerOptions);
        Clients = new RpcServer(ClientOptions);
        metrics.GaugesFrom(
            "netcd_connections", "The number of open connections to the client or the peer ports.", ["port"],
            () => [new(["client"], Clients.Limiter.Count), new(["peer"], Peers.Limiter.Count)]);
        metrics.GaugesFrom(
            "netcd_connections_limit", "The number of connections that the limit of open files allows.", ["port"],
            () => _budget is null ? [] : [new(["client"], _budget.Clients), new(["peer"], _budget.Peers)]);
        metrics.CounterFrom(
            "netcd_connections_refused_total", "The number of connections that were closed because of their limit.",
            () => Clients.Limiter.Refused + Peers.Limiter.Refused);
    }

    /// <summary>TLS of the client ports, or null.</summary>
    public TlsEndpoint? ClientTls { get; }

    /// <summary>TLS of the peer ports, or null.</summary>
    public TlsEndpoint? PeerTls { get; }

    /// <summary>The gRPC methods. Register them before the ports accept calls.</summary>
    public RpcServiceTable Services { get; } = new();

    /// <summary>The listener for gRPC connections from inside the process.</summary>
    public RpcListener InProcess { get; }

    /// <summary>Calls the gRPC methods for the JSON gateway.</summary>
    public LocalChannel Gateway => field ??= Clients.NewLocalChannel(InProcess);

    /// <summary>The endpoints that are served during startup.</summary>
    public StatusEndpoints Status { get; }

    /// <summary>The HTTP handler of the client ports.</summary>
    public StartingHandler ClientHttp { get; }

    /// <summary>The HTTP handler of the console's own port, if it has one.</summary>
    public StartingHandler ConsoleHttp { get; } = new(new PathRouter([]), []);

    /// <summary>The HTTP handler of the peer ports.</summary>
    public StartingHandler PeerHttp { get; }

    /// <summary>The settings of <see cref="Clients"/>. Add interceptors before it opens.</summary>
    public RpcServerOptions ClientOptions { get; }

    /// <summary>The settings of <see cref="Peers"/>. Add interceptors before it starts.</summary>
    public RpcServerOptions PeerOptions { get; }

    /// <summary>The ports for clients and metrics.</summary>
    public RpcServer Clients { get; }

    /// <summary>The ports for other members.</summary>
    public RpcServer Peers { get; }

    /// <summary>
    /// Binds all ports and serves the status endpoints. The peer ports refuse connections until <see cref="Peers"/>
    /// starts.
    /// </summary>
    /// <exception cref="IOException">An address is taken.</exception>
    public async Task OpenAsync(CancellationToken cancellation)
    {
        Peers.Bind();
        await Clients.StartAsync(cancellation);
        foreach (RpcListener listener in Clients.Listeners.Where(static listener => listener.Name == StartupLog.MetricsTraffic))
        {
            StartupLog.Serving(listener.Name, EndPoints.Format(listener.BoundEndPoint), listener.Tls is not null, _log);
        }
    }

    /// <summary>Closes the ports after a failure to open the member.</summary>
    public async ValueTask DisposeAsync()
    {
        ClientHttp.Close();
        ConsoleHttp.Close();
        await Clients.DisposeAsync();
        await Peers.DisposeAsync();
    }

    private RpcServerOptions OptionsOfClients(EtcdOptions options, ILog log)
    {
        GrpcOptions grpc = options.Grpc;
        return new RpcServerOptions
        {
            OpensLater = true,
            MaxConnections = _budget?.Clients,
            MaxVisitors = DescriptorBudget.Visitors,
            ShutdownStatus = new RpcStatus((RpcStatusCode)EtcdError.Stopped.Code(), EtcdError.Stopped.Message()),
            IsEndless = CallKinds.IsEndless,
            Log = log,
            MaxReceiveMessageSize = MemberSettings.Of(options).MaxRequestBytes + GrpcOverhead,
            MaxConcurrentStreams = grpc.MaxConcurrentStreams,
            KeepAliveInterval = grpc.KeepAliveTimeout > TimeSpan.Zero && grpc.KeepAliveInterval > TimeSpan.Zero ? grpc.KeepAliveInterval : TimeSpan.Zero,
            KeepAliveTimeout = grpc.KeepAliveTimeout,
            MinPingInterval = grpc.KeepAliveMinTime > TimeSpan.Zero ? grpc.KeepAliveMinTime : GrpcMinPingInterval,
            IdleTimeout = options.Classic.IdleTimeout,
            AnswerTimeout = options.Classic.AnswerTimeout,
        };
    }

    private void AddClientListeners(EtcdOptions options, ClientListeners ports)
    {
        UrlOptions urls = options.Urls;
        bool separateHttp = urls.ListenClientHttp.Count > 0;
        ports.Add(ClientOptions.Listeners, urls.ListenClient, separateHttp ? "grpc" : "grpc+http", Services, separateHttp ? null : ClientHttp);
        ports.Add(ClientOptions.Listeners, urls.ListenClientHttp, "http", null, ClientHttp);
        ports.Add(ClientOptions.Listeners, urls.ListenMetrics, StartupLog.MetricsTraffic, null, new PathRouter(Status.All));
        ports.Add(ClientOptions.Listeners, urls.ListenConsole, "console", null, ConsoleHttp);
        ClientOptions.Listeners.Add(InProcess);
    }
}
