using System.Runtime.CompilerServices;
using Netcd.Core.Api;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Statistics;
using Netcd.Server.Uploads;

namespace Netcd.Server.Classic.V2;

/// <summary><c>/v2/keys</c>: reads, watches and changes of keys.</summary>
/// <param name="v2">Who serves.</param>
/// <param name="clusterId">Shown in a header.</param>
/// <param name="access">Who may what.</param>
/// <param name="timers">Where changes are timed; null for nowhere.</param>
/// <param name="large">Writes listings and large values.</param>
internal sealed class KeysHandler(
    V2Api v2, ulong clusterId, V2Access access, ClassicTimers? timers, LargeEventWriter large) : IPathHandler
{
    /// <summary>Where the keys are served.</summary>
    public const string Prefix = "/v2/keys";

    [ThreadStatic]
    private static RecentTexts<KeyNames>? _names;

    private readonly string _clusterId = MemberIds.ToText(clusterId);

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        if (exchange.Method is not ("GET" or "PUT" or "POST" or "DELETE" or "HEAD"))
        {
            return PlainResponses.MethodNotAllowed(exchange, "HEAD,GET,PUT,POST,DELETE");
        }

        exchange.ResponseHeaders[V2Headers.ClusterId] = _clusterId;
        ValueTask<RequestForm> reading = RequestForm.ReadAsync(exchange, query);
        return reading.IsCompletedSuccessfully ? Answer(exchange, path, reading.Result) : AnswerLaterAsync(exchange, path, reading);
    }

    private async ValueTask AnswerLaterAsync(HttpExchange exchange, string path, ValueTask<RequestForm> reading) =>
        await Answer(exchange, path, await reading);

    private ValueTask Answer(HttpExchange exchange, string path, RequestForm form)
    {
        (string key, string fullPath) = (_names ??= new RecentTexts<KeyNames>(KeyNames.Of)).Get(path);
        V2Error error = KeyRequest.Parse(exchange.Method, fullPath, form, v2.Now, out KeyRequest request);
        if (error.Code != V2ErrorCode.None)
        {
            return V2Responses.Error(exchange, error);
        }

        if (!access.MayUseKey(exchange, key, isWrite: exchange.Method is not ("GET" or "HEAD"), request.Recursive))
        {
            return V2Responses.Error(exchange, new V2Error(V2ErrorCode.Unauthorized, "Insufficient credentials", 0));
        }

        return exchange.Method switch
        {
            "GET" when request.Quorum => FinishAsync(exchange, v2.GetLinearizableAsync(request.Path, request.Recursive), request.NoValueOnSuccess),
            "GET" when request.Wait => Watch(exchange, key, request),
            "GET" or "HEAD" => Read(exchange, request),
            _ when timers is not null =>
                FinishAsync(exchange, TimeAsync(timers, exchange, request), request.NoValueOnSuccess),
            _ => FinishAsync(exchange, WriteAsync(exchange, request), request.NoValueOnSuccess),
        };
    }

    private ValueTask Watch(HttpExchange exchange, string key, KeyRequest request) => KeyWatch.ServeAsync(
        exchange, v2, request, large, () => access.MayUseKey(exchange, key, isWrite: false, request.Recursive));

    private ValueTask Read(HttpExchange exchange, in KeyRequest request)
    {
        JsonResponse answer = JsonResponse.Begin();
        if (v2.Store.TryWriteFile(request.Path, v2.Now, answer.Json, V2Path.KeysPrefix, V2NodeView.StepLength)
            is not { } index)
        {
            return Finish(exchange, v2.Get(request.Path, request.Recursive), request.NoValueOnSuccess);
        }

        V2Headers.SetPosition(exchange, v2, index);
        return answer.Line().SendAsync(exchange, 200);
    }

    private ValueTask<ApplyResult> WriteAsync(HttpExchange exchange, in KeyRequest request) =>
        v2.StartAsync(request.ToLog(exchange.Method), HttpCalls.OriginOf(exchange));

    private async ValueTask<V2Result> TimeAsync(ClassicTimers timers, HttpExchange exchange, KeyRequest request)
    {
        long start = timers.Now;
        V2Result result = V2Api.ResultOf(await WriteAsync(exchange, request));
        if (!result.Failed)
        {
            timers.Command(result.Event.Action, start);
        }

        return result;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask FinishAsync(HttpExchange exchange, ValueTask<V2Result> result, bool noValueOnSuccess) =>
        await Finish(exchange, await result, noValueOnSuccess);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask FinishAsync(HttpExchange exchange, ValueTask<ApplyResult> result, bool noValueOnSuccess) =>
        await Finish(exchange, V2Api.ResultOf(await result), noValueOnSuccess);

    private ValueTask Finish(HttpExchange exchange, in V2Result result, bool noValueOnSuccess)
    {
        if (result.Failed)
        {
            return V2Responses.Error(exchange, result.Error.WithoutPrefix(V2Path.KeysPrefix));
        }

        V2Headers.SetPosition(exchange, v2, result.Event.EtcdIndex);
        int status = result.Event.IsCreated ? 201 : 200;
        JsonResponse answer = JsonResponse.Begin();
        if (noValueOnSuccess && result.Event.Action is V2Action.Set or V2Action.CompareAndSwap or V2Action.Create or V2Action.Update)
        {
            WriteActionOnly(answer.Json, result.Event.Action);
        }
        else if (result.Event.IsSmall)
        {
            result.Event.WriteTo(answer.Json, V2Path.KeysPrefix);
        }
        else
        {
            (exchange.StatusCode, exchange.ResponseHeaders.ContentType) = (status, "application/json");
            return large.WriteAsync(exchange, result.Event);
        }

        return answer.Line().SendAsync(exchange, status);
    }

    /// <param name="Key">Key as the client names it.</param>
    /// <param name="FullPath">Full path with namespace.</param>
    private sealed record KeyNames(string Key, string FullPath)
    {
        public static KeyNames Of(string path)
        {
            string key = path[Prefix.Length..];
            return new KeyNames(key, V2Path.KeysPrefix + (key.EndsWith('/') ? key[..^1] : key));
        }
    }

    private static void WriteActionOnly(GoJsonWriter json, V2Action action)
    {
        json.BeginObject();
        json.Name("action"u8);
        json.String(action.Name());
        json.EndObject();
    }
}
