using System.Globalization;
using System.Security.Cryptography;
using Netcd.Core.Api;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Uploads;

namespace Netcd.Server.Classic.V2;

/// <summary><c>/new?size=N</c>: a fresh directory at which the members of a new cluster find each other, as discovery.etcd.io gives.</summary>
/// <param name="v2">Who keeps the directory.</param>
/// <param name="access">Who may write there.</param>
internal sealed class DiscoveryTokenHandler(V2Api v2, V2Access access) : IPathHandler
{
    /// <summary>Where tokens are given.</summary>
    public const string Path = "/new";

    private const string Registry = "/_etcd/registry/";
    private const string DefaultSize = "3";
    private const int TokenBytes = 16;

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        if (exchange.Method is not ("GET" or "PUT"))
        {
            await PlainResponses.MethodNotAllowed(exchange, "GET,PUT");
            return;
        }

        string size = RequestForm.OfQuery(query).Find("size") ?? DefaultSize;
        if (!ushort.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number) || number == 0)
        {
            await V2Responses.Error(exchange, new V2Error(V2ErrorCode.InvalidField, "invalid value for \"size\"", 0));
            return;
        }

        string key = Registry + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(TokenBytes));
        if (!access.MayUseKey(exchange, key, isWrite: true, recursive: false))
        {
            await V2Responses.Error(exchange, new V2Error(V2ErrorCode.Unauthorized, "Insufficient credentials", 0));
            return;
        }

        V2Result set = await v2.ProposeAsync(
            new V2Request { Method = V2Request.Put, Path = $"{V2Path.KeysPrefix}{key}/_config/size", Value = size },
            HttpCalls.OriginOf(exchange));
        await (set.Failed
            ? V2Responses.Error(exchange, set.Error.WithoutPrefix(V2Path.KeysPrefix))
            : V2Responses.Text(exchange, $"{(exchange.IsTls ? "https" : "http")}://{exchange.RequestHeaders.Host}{KeysHandler.Prefix}{key}"));
    }
}
