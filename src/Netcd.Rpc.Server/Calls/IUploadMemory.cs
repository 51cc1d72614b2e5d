using System.ComponentModel;

namespace Netcd.Rpc.Calls;

/// <summary>A reservation of <see cref="IServerResources.ReserveUploadAsync"/> that follows its request.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IUploadMemory : IDisposable
{
    /// <summary>Reports how many bytes of the request have arrived. This may abort the call.</summary>
    void OnArrived(int bytes);

    /// <summary>Waits until the request, which has arrived, may occupy some bytes. It can be called again.</summary>
    /// <exception cref="RpcException">The request is refused.</exception>
    ValueTask CompleteAsync(int bytes);
}
