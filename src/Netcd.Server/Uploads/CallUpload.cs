using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Uploads;

/// <summary>The <see cref="Upload"/> of a large gRPC request.</summary>
internal sealed class CallUpload(Upload upload) : IUploadMemory
{
    /// <inheritdoc cref="IServerResources.ReserveUploadAsync"/>
    public static async ValueTask<IDisposable> BeginAsync(
        RequestScheduler scheduler, RpcCall call, RequestOrigin origin, int bytes)
    {
        var upload = new Upload(scheduler, scheduler.Uploads, origin, origin.FlowOf(), hasRun => Abort(call, hasRun));

        // An upload that is refused holds nothing.
        ThrowIf(await upload.BeginAsync(bytes));
        return new CallUpload(upload);
    }

    /// <inheritdoc/>
    public void OnArrived(int bytes) => upload.OnArrived(bytes);

    /// <inheritdoc/>
    public async ValueTask CompleteAsync(int inflated) => ThrowIf(await upload.CompleteAsync(inflated));

    public void Dispose() => upload.Dispose();

    // Clients repeat a request that was refused, which is wrong for a write that may have been applied.
    private static void Abort(RpcCall call, bool mayHaveRun) => call.Abort(
        mayHaveRun ? RpcStatusCode.Internal : RpcStatusCode.ResourceExhausted,
        mayHaveRun ? "etcdserver: a large request was ended to free memory" : EtcdError.TooManyRequests.Message());

    private static void ThrowIf(EtcdError error)
    {
        if (error != EtcdError.None)
        {
            throw new RpcException((RpcStatusCode)error.Code(), error.Message());
        }
    }
}
