namespace Netcd.Rpc.Http2;

/// <summary>Status and headers of a response.</summary>
internal sealed record ResponseHead(int Status, string? ContentType, List<KeyValuePair<string, string>>? Headers)
{
    private static readonly ResponseHead Grpc = new(200, Wire.GrpcContentType.Value, null);

    /// <summary>The start of a call's answer.</summary>
    public static ResponseHead Of(int status, string contentType, List<KeyValuePair<string, string>>? headers) =>
        status == 200 && headers is null && contentType == Grpc.ContentType ? Grpc : new(status, contentType, headers);
}
