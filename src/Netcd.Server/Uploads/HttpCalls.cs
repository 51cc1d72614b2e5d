using Netcd.Core.Runtime.Scheduling;
using Netcd.Rpc.Http;

namespace Netcd.Server.Uploads;

/// <summary>Describes HTTP requests, whose users are not known, to the scheduler. Thread-safe.</summary>
internal sealed class HttpCalls : ICallInspector
{
    private static readonly HttpCalls Instance = new();

    public static RequestOrigin OriginOf(HttpExchange exchange) => new(Instance, exchange);

    public static Flow FlowOf(HttpExchange exchange) =>
        new(exchange.RemoteAddress?.ToString() ?? "@", exchange.Peer, "");

    Flow ICallInspector.FlowOf(object call) => FlowOf((HttpExchange)call);

    // A client that has left looks like one that has only closed its sending side and still expects the response.
    bool ICallInspector.IsGone(object call) => false;

    Task? ICallInspector.WaitForReader(object call) => null;

    TimeSpan ICallInspector.WaitOf(object call) => ((HttpExchange)call).Features.Get<BodyMemory>()?.Queued ?? default;
}
