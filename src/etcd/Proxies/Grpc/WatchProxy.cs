using Netcd.Rpc.Calls;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary><c>etcdserverpb.Watch</c>: many watchers of clients, few watches at the cluster.</summary>
/// <param name="views">The cluster.</param>
/// <param name="watches">The watches at the cluster.</param>
/// <param name="leader">Ends streams without a leader.</param>
/// <param name="written">The revision that progress notifications should cover.</param>
internal sealed class WatchProxy(
    CallerViews views, SharedWatches watches, LeaderMonitor leader, WrittenRevision written)
{
    public void Register(RpcServiceTable table) => table.BidiStream("/etcdserverpb.Watch/Watch", WatchAsync);

    private async ValueTask WatchAsync(RpcCall call)
    {
        using IDisposable? guard = leader.Guard(call);
        await new ProxyWatchStream(call, watches, views, written).RunAsync();
    }
}
