using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.WebUtilities;
using Netcd.Rpc;
using Netcd.Primitives.GoText;

namespace Netcd.Server.Gateway;

/// <summary>
/// Errors as JSON. They carry the fields of both generations of etcd's gateway: programs written for releases up to 3.5 read <c>error</c>,
/// <c>grpc_code</c> and <c>http_code</c>, those for 3.6 <c>code</c> and <c>message</c>.
/// </summary>
internal static class GatewayErrors
{
    // The older generation's status for a call that was given up; the newer one has 499, which has no text.
    private const int RequestTimeout = 408;

    /// <summary>The body of a call with one answer.</summary>
    public static byte[] Body(in RpcStatus status)
    {
        string text = GoJson.Quote(status.Message);
        return Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{{\"error\":{text},\"code\":{(int)status.Code},\"message\":{text}{HintFor(status)}}}"));
    }

    /// <summary>The last line of a stream, without its line end.</summary>
    public static byte[] Line(in RpcStatus status)
    {
        int code = (int)status.Code;
        int http = status.Code == RpcStatusCode.Canceled ? RequestTimeout : HttpStatusOf(status.Code);
        string text = GoJson.Quote(status.Message);
        return Encoding.UTF8.GetBytes(string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"error\":{{\"grpc_code\":{code},\"http_code\":{http},\"code\":{code},\"message\":{text},\"http_status\":\"{ReasonPhrases.GetReasonPhrase(http)}\",\"details\":[]}}}}"));
    }

    /// <summary>The HTTP status of an answer.</summary>
    public static int HttpStatusOf(RpcStatusCode code) => code switch
    {
        RpcStatusCode.OK => 200,
        RpcStatusCode.Canceled => 499,
        RpcStatusCode.InvalidArgument or RpcStatusCode.FailedPrecondition or RpcStatusCode.OutOfRange => 400,
        RpcStatusCode.DeadlineExceeded => 504,
        RpcStatusCode.NotFound => 404,
        RpcStatusCode.AlreadyExists or RpcStatusCode.Aborted => 409,
        RpcStatusCode.PermissionDenied => 403,
        RpcStatusCode.Unauthenticated => 401,
        RpcStatusCode.ResourceExhausted => 429,
        RpcStatusCode.Unimplemented => 501,
        RpcStatusCode.Unavailable => 503,
        _ => 500,
    };

    // The hint has a field of its own, because the message must stay that of etcd.
    private static string HintFor(in RpcStatus status) =>
        status.Message.Contains("invalid value for bytes field", StringComparison.Ordinal)
            ? ",\"hint\":\"Keys and values must be base64. Encode them with: printf %s TEXT | base64\""
            : "";
}
