namespace Netcd.Rpc.Calls;

/// <summary>Why a call ended before its handler: an object, so that it can be published to other threads in one step.</summary>
internal sealed class AbortReason(RpcStatus status)
{
    public RpcStatus Status { get; } = status;

    /// <summary>Whether all calls of the connection end, so that it may be closed.</summary>
    public bool EndsConnection { get; init; }
}
