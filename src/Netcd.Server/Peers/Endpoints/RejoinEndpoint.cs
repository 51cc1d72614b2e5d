using System.Collections.Immutable;
using System.Text;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Rpc.Http;
using Netcd.Server.Audit;
using Netcd.Server.Http;
using Netcd.Server.Peers.Calls;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>POST /members/rejoin/ID, with the id in hexadecimal and peer URLs separated by commas as the body. etcd has no such endpoint.</summary>
internal sealed class RejoinEndpoint(HttpPeerTransport transport) : IHttpHandler
{
    private const int MaxBodyBytes = 16 << 10;

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        // Without this header, a joining member of netcd 0.9 would apply entries by the rules of netcd 0.4.
        exchange.ResponseHeaders[PeerHeaders.ClusterId] = MemberIds.ToText(transport.Handler!.ClusterId);
        if (exchange.Method != "POST")
        {
            await PeerRequest.MethodNotAllowed(exchange, "POST");
            return;
        }

        exchange.MaxRequestBodySize = MaxBodyBytes;
        string[] urls = Encoding.UTF8.GetString(await exchange.ReadBodyAsync()).Split(',');
        if (!MemberIds.TryParse(exchange.Path.AsSpan(HttpPeerCalls.RejoinPrefix.Length), out ulong id))
        {
            await PlainResponses.Error(exchange, 400, "the path does not end in a member ID");
            return;
        }

        PeerResult<ImmutableArray<Member>> result = await transport.Handler!.RejoinAsync(new Member { Id = id, PeerUrls = [.. urls] });
        transport.Audit?.Write(new AuditEvent
        {
            Request = "MemberRejoin",
            Kind = AuditEvent.Admin,
            User = null,
            Address = exchange.Peer,
            Outcome = result.Succeeded ? "200" : "412",
            Error = result.Reason,
            IsDenied = !result.Succeeded,
            Details = { ("member", MemberIds.ToText(id)), ("peer_urls", string.Join(',', urls)) },
        });
        await (result.Succeeded ? exchange.WriteAsync(200, "application/json", MembersEndpoint.Json(result.Value)) : PlainResponses.Error(exchange, 412, result.Reason));
    }
}
