using Netcd.Server.Hosting;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>Derives the settings of outgoing peer connections from the server's options.</summary>
internal static class PeerClientSettings
{
    // Added to the election timeout, as etcd does: a peer that takes longer to connect is of no use in an election.
    private static readonly TimeSpan ConnectTime = TimeSpan.FromSeconds(1);

    /// <summary>The settings that follow from the options.</summary>
    public static PeerTransportOptions Of(EtcdOptions options, TlsEndpoint? tls, ILog log) => new()
    {
        DialTimeout = ConnectTime + options.Raft.ElectionTimeout,
        ReadTimeout = options.Raft.PeerReadTimeout,
        WriteTimeout = options.Raft.PeerWriteTimeout,
        LocalAddress = options.Cluster.SetMemberLocalAddress ? MemberAddress.Find(options.Urls.AdvertisePeer, log) : null,
        Tls = tls is null ? null : tls.ForClient,
    };
}
