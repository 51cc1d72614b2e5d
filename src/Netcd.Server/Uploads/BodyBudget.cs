using Microsoft.AspNetCore.Http;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Rpc.Http;

namespace Netcd.Server.Uploads;

/// <summary>Gives a <see cref="BodyMemory"/> to each request whose body may be large. Thread-safe.</summary>
internal sealed class BodyBudget(IHttpHandler inner, RequestScheduler scheduler) : IHttpHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) =>
        HttpMethods.IsGet(exchange.Method) || exchange.RequestHeaders.ContentLength <= HttpExchange.SmallBody
            ? inner.HandleAsync(exchange)
            : HandleLargeAsync(exchange);

    private async ValueTask HandleLargeAsync(HttpExchange exchange)
    {
        using var memory = new BodyMemory(exchange, scheduler);
        exchange.Features.Set(memory);
        try
        {
            await inner.HandleAsync(exchange);
        }
        finally
        {
            exchange.Features.Set<BodyMemory>(null);
        }
    }
}
