using System.Globalization;
using Microsoft.AspNetCore.Http;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Rpc.Http;
using Netcd.Server.Peers.Calls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>Whether the sender of a raft request speaks our versions and belongs to our cluster. Thread-safe.</summary>
internal static class SenderCheck
{
    // What a sender without a version header is: etcd 2.0 had none.
    private static readonly EtcdVersion Unnamed = new(2, 0, 0, "");

    /// <summary>The text of status 412, or null when the sender is right.</summary>
    public static string? Refuse(HttpExchange exchange, HttpPeerTransport transport)
    {
        IPeerHandler handler = transport.Handler!;
        ILog log = transport.Log;
        if (VersionError(exchange.RequestHeaders, handler) is { } error)
        {
            log.Warn("failed to check version compatibility", [.. Fields(exchange, handler), ("error", error)]);
            return PeerResponse.IncompatibleVersion;
        }

        string cluster = exchange.RequestHeaders[PeerHeaders.ClusterId].ToString();
        if (cluster != MemberIds.ToText(handler.ClusterId))
        {
            log.Warn("request cluster ID mismatch", [.. Fields(exchange, handler), ("remote-peer-cluster-id", cluster)]);
            return PeerResponse.ClusterIdMismatch;
        }

        if (!MemberIds.TryParse(exchange.RequestHeaders[PeerHeaders.ServerFrom].ToString(), out ulong from))
        {
            return null;
        }

        bool isNetcd = exchange.RequestHeaders.ContainsKey(PeerHeaders.V2DirectoryUpdates);
        bool isOldRelease = isNetcd && !exchange.RequestHeaders.ContainsKey(PeerHeaders.ApplyRules);
        transport.FindPeer(from)?.SetRunsOldRelease(isOldRelease);
        if (isOldRelease)
        {
            log.Warn("refused a remote peer", [.. Fields(exchange, handler), ("error", PeerResponse.OldRelease)]);
            return PeerResponse.OldRelease;
        }

        _ = MemberIds.TryParse(exchange.RequestHeaders[PeerHeaders.BootstrapId].ToString(), out ulong bootstrap);
        if (!handler.Admits(from, bootstrap, exchange.RequestHeaders[PeerHeaders.PeerUrls].ToString().Split(',')))
        {
            return PeerResponse.BootstrapMismatch;
        }

        if (TryVersion(exchange.RequestHeaders[PeerHeaders.ServerVersion].ToString(), out EtcdVersion version))
        {
            handler.OnRelease(from, version);
            _ = int.TryParse(exchange.RequestHeaders[PeerHeaders.Raises], CultureInfo.InvariantCulture, out int form);
            handler.OnRaises(from, form >= PeerHeaders.RaiseForm);
            handler.OnProgram(from, isNetcd ? PeerProgram.Netcd : PeerProgram.Etcd);
        }

        return null;
    }

    /// <summary>Makes the sender of a request reachable, so that a member that lags can be told about others.</summary>
    public static void AddAsRemote(HttpExchange exchange, HttpPeerTransport transport)
    {
        if (MemberIds.TryParse(exchange.RequestHeaders[PeerHeaders.ServerFrom].ToString(), out ulong from))
        {
            AddAsRemote(exchange, transport, from);
        }
    }

    /// <summary>The same for a sender whose id is known.</summary>
    public static void AddAsRemote(HttpExchange exchange, HttpPeerTransport transport, ulong from)
    {
        string urls = exchange.RequestHeaders[PeerHeaders.PeerUrls].ToString();
        if (urls.Length > 0)
        {
            transport.AddRemote(from, urls.Split(','));
        }
    }

    private static string? VersionError(IHeaderDictionary headers, IPeerHandler handler)
    {
        string name = headers[PeerHeaders.ServerFrom].ToString();
        string sent = headers[PeerHeaders.ServerVersion].ToString();
        if (!TryVersion(sent, out EtcdVersion server) || !TryVersion(headers[PeerHeaders.MinClusterVersion].ToString(), out EtcdVersion oldest))
        {
            return $"remote version is malformed: remote[{name}]={sent}";
        }

        var ours = EtcdVersion.Parse(handler.Versions.Server);
        return server.ToCluster() < EtcdVersion.MinCluster ? $"remote version is too low: remote[{name}]={server}, local={ours}"
            : oldest.ToCluster() > ours.ToCluster() ? $"local version is too low: remote[{name}]={server}, local={ours}"
            : null;
    }

    private static bool TryVersion(string text, out EtcdVersion version)
    {
        version = Unnamed;
        return text.Length == 0 || EtcdVersion.TryParse(text, out version);
    }

    private static LogField[] Fields(HttpExchange exchange, IPeerHandler handler)
    {
        IHeaderDictionary headers = exchange.RequestHeaders;
        return
        [
            ("local-member-id", MemberIds.ToText(handler.MemberId)),
            ("local-member-cluster-id", MemberIds.ToText(handler.ClusterId)),
            ("local-member-server-version", handler.Versions.Server),
            ("local-member-server-minimum-cluster-version", EtcdVersion.MinCluster.ToString()),
            ("remote-peer-server-name", headers[PeerHeaders.ServerFrom].ToString()),
            ("remote-peer-server-version", headers[PeerHeaders.ServerVersion].ToString()),
            ("remote-peer-server-minimum-cluster-version", headers[PeerHeaders.MinClusterVersion].ToString()),
        ];
    }
}
