namespace Netcd.Rpc.Http2;

/// <summary>What comes behind the body of a response.</summary>
/// <param name="Status">Outcome of a call; null for a response that is not gRPC.</param>
/// <param name="Fields">More trailers, or null if there are none.</param>
internal sealed record ResponseTrailers(RpcStatus? Status, List<KeyValuePair<string, string>>? Fields)
{
    /// <summary>The end of a response that is not gRPC.</summary>
    public static readonly ResponseTrailers Plain = new(null, null);

    private static readonly ResponseTrailers Success = new(RpcStatus.OK, null);

    /// <summary>The end of a call.</summary>
    public static ResponseTrailers Of(RpcStatus status, List<KeyValuePair<string, string>>? trailers) =>
        status.IsOK && trailers is null && status.Message.Length == 0 ? Success : new(status, trailers);
}
