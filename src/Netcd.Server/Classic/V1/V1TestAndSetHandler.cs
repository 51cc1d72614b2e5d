using Netcd.Core.Api;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V1;

/// <summary><c>/v1/testAndSet</c> of the first weeks of etcd, with its errors in plain text.</summary>
internal sealed class V1TestAndSetHandler(V2Api v2, V2Access access) : IPathHandler
{
    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        string key = V1Responses.KeyIn(path, "/v1/testAndSet");
        if (exchange.Method != "POST")
        {
            await V1Responses.MethodNotAllowed(exchange);
            return;
        }

        if (!access.MayUseKey(exchange, key, isWrite: true, recursive: false))
        {
            await V1Responses.NoCredentials(exchange);
            return;
        }

        RequestForm form = await RequestForm.ReadAsync(exchange, query);
        string value = form.First("value");
        string prevValue = form.First("prevValue");
        if (value.Length == 0 || prevValue.Length == 0)
        {
            await Fail(exchange, 400, $"TestAndSet: {(prevValue.Length == 0 ? "PrevValue" : "Value")} Required");
        }
        else if (V1Responses.IsReserved(key))
        {
            await V1Responses.Error(exchange, new V1Error(V1Error.Keyword, "TestAndSet"));
        }
        else if (!V1Write.TryReadTtl(form, v2.Now, out long expiration))
        {
            await V1Responses.Error(exchange, new V1Error(V1Error.TtlNotANumber, "TestAndSet"));
        }
        else
        {
            V2Result result = await V1Write.SetAsync(v2, exchange, key, value, expiration, prevValue);
            await Answer(exchange, key, prevValue, result);
        }
    }

    private static ValueTask Answer(HttpExchange exchange, string key, string prevValue, V2Result result) => result.Error.Code switch
    {
        V2ErrorCode.None => V1Responses.One(exchange, V1Response.Of(result.Event!)),
        V2ErrorCode.KeyNotFound => PlainResponses.NotFound(exchange),
        V2ErrorCode.CompareFailed => Fail(exchange, 400, $"Test {result.Error.Cause[(prevValue.Length + 5)..^1]}=={prevValue} fails\n"),
        _ => V1Responses.Error(exchange, V1Error.Of(result.Error, key, prevValue)),
    };

    private static ValueTask Fail(HttpExchange exchange, int status, string text) => exchange.WriteAsync(status, PlainResponses.Text, text);
}
