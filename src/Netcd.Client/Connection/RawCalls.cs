using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Connection;

/// <summary>
/// Makes gRPC calls with encoded messages. The client's endpoints, token and limits apply, but its namespace does not.
/// Thread-safe.
/// </summary>
public sealed class RawCalls
{
    private readonly CallRunner _calls;

    internal RawCalls(CallRunner calls) => _calls = calls;

    /// <summary>
    /// Makes a unary call and returns the encoded response. A write is retried only if it is certain to have had no
    /// effect.
    /// </summary>
    /// <param name="path">The gRPC method's path, for example <c>/etcdserverpb.Maintenance/Status</c>.</param>
    /// <param name="request">The encoded request, which must not change until the call has completed.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="RpcException">The call failed.</exception>
    public Task<byte[]> CallAsync(string path, ReadOnlyMemory<byte> request, CancellationToken cancellation = default) =>
        _calls.CallAsync(
            path,
            request,
            _calls.HasChoice && MethodTraits.IsRepeatable(path) ? Repeat.IfUnavailable : Repeat.IfUnsent,
            cancellation);

    /// <summary>Reads keys with the retries of any other read, and returns the encoded response.</summary>
    internal Task<byte[]> RangeAsync(RangeRequest request, CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.KV/Range", request.ToByteArray(), Repeat.IfUnavailable, cancellation);

    /// <inheritdoc cref="CallRunner.RequiringLeader"/>
    internal RawCalls RequiringLeader() => new(_calls.RequiringLeader());

    /// <summary>
    /// Opens a stream to the next usable member. If that member is unreachable, the first read or write fails.
    /// </summary>
    /// <param name="path">The gRPC method's path.</param>
    /// <param name="needsLeader">Whether the member ends the stream when it has no leader.</param>
    /// <param name="cancellation">Cancels the stream.</param>
    public Task<RawStream> OpenAsync(string path, bool needsLeader, CancellationToken cancellation = default) =>
        _calls.OpenAsync(path, needsLeader, cancellation);
}
