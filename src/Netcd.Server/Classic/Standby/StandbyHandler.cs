using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2;

namespace Netcd.Server.Classic.Standby;

/// <summary>The client port of a standby: everybody is sent to the leader, or to the first member known while there is none.</summary>
/// <param name="cluster">The members as last seen.</param>
internal sealed class StandbyHandler(Func<IReadOnlyList<Machine>> cluster) : IHttpHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        IReadOnlyList<Machine> known = cluster();
        if ((known.FirstOrDefault(static m => m.IsLeader) ?? known.FirstOrDefault()) is not { ClientUrl.Length: > 0 } target)
        {
            return V2Responses.Error(exchange, new V2Error(V2ErrorCode.StandbyInternal, "", 0));
        }

        exchange.StatusCode = 307;
        exchange.ResponseHeaders.Location = target.ClientUrl + exchange.RawTarget;
        exchange.ResponseHeaders.ContentLength = 0;
        return ValueTask.CompletedTask;
    }
}
