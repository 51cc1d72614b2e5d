using Netcd.Core.Membership;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;

namespace Netcd.Server.Listeners;

/// <summary>Refuses the gRPC calls of clients at the peer ports. Thread-safe.</summary>
internal sealed class PeerPortFilter : RpcInterceptor
{
    /// <summary>The console of another member asks for this, and it has only a peer certificate.</summary>
    private const string Status = "/etcdserverpb.Maintenance/Status";

    /// <summary>
    /// Returns whether the peer ports need the filter. etcd 3.5 serves clients there, so a member that emulates it does
    /// too, unless that would be a way around client certificates.
    /// </summary>
    public static bool IsNeeded(EtcdOptions options, EtcdRelease release) =>
        release.IsSince(EtcdRelease.V36.Line)
        || (SecurityCheck.RequiresCertificates(options.Tls.Client)
            && !(SecurityCheck.RequiresCertificates(options.Tls.Peer)
                && options.Urls.ListenPeer.All(static url => url.IsSecure)));

    /// <inheritdoc/>
    public override void OnStarted(RpcCall call)
    {
        if (call.Path != Status)
        {
            call.Fail(RpcStatusCode.Unimplemented, "this is a peer port, which serves only members; use a client URL");
        }
    }
}
