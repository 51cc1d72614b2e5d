using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Connection;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>
/// Keeps a watch open that ends when the cluster has no leader, and then ends the streams that require one. A single
/// member may be down or cut off, so the leader counts as lost only after an attempt for each endpoint. Thread-safe.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="clock">Time between attempts.</param>
internal sealed class LeaderMonitor(EtcdClient cluster, TimeProvider clock)
{
    private const int FailuresOfLoss = 2;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(3);

    // A revision that no store reaches: the watch never has an event.
    private static readonly byte[] Request = new WatchRequest
    {
        CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("__lostleader"), StartRevision = long.MaxValue - 2 },
    }.ToByteArray();

    private volatile CancellationTokenSource _reign = new();

    /// <summary>Returns whether a call is to fail without a leader.</summary>
    public static bool IsRequiredBy(RpcCall call) => call.GetMetadata("hasleader") == "true";

    /// <summary>Ends a call now or later when the cluster has no leader, if its client wants that.</summary>
    /// <returns>Ends the supervision.</returns>
    public IDisposable? Guard(RpcCall call)
    {
        return IsRequiredBy(call)
            ? _reign.Token.Register(() => call.Abort((RpcStatusCode)EtcdError.NoLeader.Code(), EtcdError.NoLeader.Message()))
            : null;
    }

    /// <summary>Watches the leader.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        int failures = 0;
        int endpoints = cluster.Options.Endpoints.Count;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                // Waiting at a frozen member would hide that the cluster has a leader again.
                using var timer = new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock);
                using var attempt = CancellationTokenSource.CreateLinkedTokenSource(stop, timer.Token);
                await using RawStream stream =
                    await cluster.Raw.OpenAsync("/etcdserverpb.Watch/Watch", needsLeader: true, attempt.Token);
                timer.CancelAfter(ResponseTimeout);
                await stream.WriteAsync(Request);
                while (!(await stream.ReadAsync()).IsEnd)
                {
                    timer.CancelAfter(Timeout.InfiniteTimeSpan);
                    failures = 0;
                    Won();
                }

                failures++;
            }
            catch (RpcException e)
            {
                failures += endpoints == 1 && e.Message == EtcdError.NoLeader.Message() ? FailuresOfLoss : 1;
            }
            catch (OperationCanceledException)
            {
                continue;
            }

            if (failures >= Math.Max(FailuresOfLoss, endpoints))
            {
                await _reign.CancelAsync();
            }

            await Task.Delay(Pause, clock, stop).ContinueWith(static _ => { }, TaskScheduler.Default);
        }
    }

    private void Won()
    {
        if (_reign.IsCancellationRequested)
        {
            _reign = new CancellationTokenSource();
        }
    }
}
