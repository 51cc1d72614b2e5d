using Netcd.Core.Host;
using Netcd.Core.Replication.Peers;
using Netcd.Rpc.Http;
using Netcd.Server.Audit;
using Netcd.Server.Classic.Standby;
using Netcd.Server.Hosting;
using Netcd.Server.Metrics;
using Netcd.Server.Peers;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Peers.Endpoints;
using Netcd.Server.Peers.Links;
using Netcd.Server.Statistics;
using Netcd.Server.Tls;

namespace Netcd.Server.Startup.Parts;

/// <summary>Connects a member to its peers, either over HTTP or directly if they run in the same process.</summary>
internal sealed class PeerNetwork : IDisposable
{
    private readonly PeerHttpClient? _http;
    private readonly HttpPeerTransport? _overHttp;

    /// <summary>Chooses the transport without connecting yet.</summary>
    /// <param name="options">The server's settings.</param>
    /// <param name="tls">The TLS settings for peer connections, or null.</param>
    /// <param name="dependencies">Provides the in-process peers, if there are any.</param>
    public PeerNetwork(EtcdOptions options, TlsEndpoint? tls, ServerDependencies dependencies)
    {
        ClassicTimers? timers = options.Classic.IsTraced || options.Classic.GraphiteHost.Length > 0 ? new ClassicTimers(TimeProvider.System) : null;
        Statistics = new PeerStatistics(TimeProvider.System, timers);
        if (dependencies.Peers is { } near)
        {
            Transport = near;
            Calls = near;
            return;
        }

        _http = new PeerHttpClient(PeerClientSettings.Of(options, tls, dependencies.Log));
        _overHttp = new HttpPeerTransport(_http, new PeerMetrics(dependencies.Metrics), dependencies.Log, Statistics);
        PeerErrorMetrics.RegisterOutgoing(dependencies.Metrics, _overHttp.Errors);
        Transport = _overHttp;
        Calls = new HttpPeerCalls(_http);
    }

    /// <summary>Sends Raft messages and snapshots.</summary>
    public IPeerTransport Transport { get; }

    /// <summary>Makes other requests to peers, such as for their member list or version.</summary>
    public IPeerCalls Calls { get; }

    /// <summary>The client for peer ports, or null if the peers run in this process.</summary>
    public PeerHttpClient? Http => _http;

    /// <summary>Statistics about peer traffic, for <c>/v2/stats</c>.</summary>
    public PeerStatistics Statistics { get; }

    /// <summary>Installs the peer endpoints if the transport is HTTP.</summary>
    public void Open(
        StartingHandler port, EtcdMember member, bool hasAdmin, AuditLog? audit,
        KeyValuePair<string, IHttpHandler> operatorRoute)
    {
        if (_overHttp is not null)
        {
            _overHttp.Audit = audit;
            IHttpHandler? admin = hasAdmin ? new SizeAdminEndpoint(member.Members, member.V2, member.Auth) : null;
            port.Open(new PeerEndpoints(_overHttp, admin, [operatorRoute]));
        }
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _http?.Dispose();
}
