using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Peers.Links;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>What the peer port answers over HTTP. Until the transport has started, status 503.</summary>
internal sealed class PeerEndpoints : IHttpHandler
{
    /// <summary>The path below which the administration of etcd 0.4 is served, if the member has it.</summary>
    internal const string AdminPrefix = "/v2/admin/";

    private readonly HttpPeerTransport _transport;
    private readonly PathRouter _endpoints;

    /// <summary>Puts the endpoints of a transport together.</summary>
    /// <param name="transport">The traffic with other members.</param>
    /// <param name="admin">The admin endpoints of etcd 0.4; null for none.</param>
    public PeerEndpoints(HttpPeerTransport transport, IHttpHandler? admin = null)
        : this(transport, admin, [])
    {
    }

    internal PeerEndpoints(HttpPeerTransport transport, IHttpHandler? admin, KeyValuePair<string, IHttpHandler>[] more)
    {
        _transport = transport;
        var leases = new LeaseEndpoint(transport);
        _endpoints = new PathRouter([
            new("/raft", new MessageEndpoint(transport)),
            new("/raft/stream/", new StreamEndpoint(transport)),
            new("/raft/snapshot", new SnapshotEndpoint(transport)),
            new(SnapshotUpload.ProgressPath, new SnapshotProgressEndpoint(transport.Uploads)),
            new("/raft/probing", new ProbingEndpoint(transport)),
            new("/members", new MembersEndpoint(transport)),
            new(PromoteEndpoint.Prefix, new PromoteEndpoint(transport)),
            new(HttpPeerCalls.RejoinPrefix, new RejoinEndpoint(transport)),
            new("/members/hashkv", new HashKvEndpoint(transport)),
            new("/leases", leases),
            new("/leases/internal", leases),
            new("/downgrade/enabled", new DowngradeEndpoint(transport)),
            new("/version", new VersionEndpoint(() => transport.Handler!.Versions)),
            .. more,
            .. admin is null ? (KeyValuePair<string, IHttpHandler>[])[] : [new(AdminPrefix, admin)],
        ]);
    }

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) =>
        BrowserRules.IsFromBrowser(exchange)
            ? PlainResponses.Error(exchange, 403, "this is a peer port, which serves no browsers; use a client URL")
        : _transport.Handler is null ? PlainResponses.Error(exchange, 503, "Service Unavailable")
        : _endpoints.HandleAsync(exchange);
}
