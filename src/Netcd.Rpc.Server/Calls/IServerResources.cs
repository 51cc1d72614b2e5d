using System.Net;

namespace Netcd.Rpc.Calls;

/// <summary>Decides when the clients of a server may use its memory and its processors. Thread-safe.</summary>
internal interface IServerResources
{
    /// <summary>The response bytes that may wait in all connections before each is limited to a few.</summary>
    long MaxOutputBytes { get; }

    /// <summary>Reserves memory for a large request. Its upload is held back until the task completes.</summary>
    /// <returns>The reservation, or an <see cref="IUploadMemory"/>. It is disposed when the call ends.</returns>
    /// <exception cref="RpcException">The request is refused.</exception>
    ValueTask<IDisposable> ReserveUploadAsync(RpcCall call, int bytes);

    /// <summary>Completes on a thread on which the next step of a client's TLS handshake may be computed.</summary>
    /// <exception cref="IOException">The connection is refused.</exception>
    Task ScheduleHandshakeAsync(IPAddress? client, bool isFirstStep);
}
