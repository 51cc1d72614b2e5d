namespace Netcd.Rpc.Calls;

/// <summary>A reservation of <see cref="IServerResources.ReserveUploadAsync"/> that follows its request.</summary>
internal interface IUploadMemory : IDisposable
{
    /// <summary>Reports how many bytes of the request have arrived. This may abort the call.</summary>
    void OnArrived(int bytes);

    /// <summary>Waits until the request, which has arrived, may run. A later call corrects the size.</summary>
    /// <param name="inflated">The size after decompression, or 0 if the request is not compressed.</param>
    /// <exception cref="RpcException">The request is refused.</exception>
    ValueTask CompleteAsync(int inflated);
}
