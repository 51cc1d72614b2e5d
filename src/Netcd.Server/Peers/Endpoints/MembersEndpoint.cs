using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Rpc.Http;
using Netcd.Server.Peers.Calls;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>GET /members: the members as this one knows them.</summary>
internal sealed class MembersEndpoint(HttpPeerTransport transport) : IHttpHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != "GET")
        {
            return PeerRequest.MethodNotAllowed(exchange, "GET");
        }

        IPeerHandler handler = transport.Handler!;
        exchange.ResponseHeaders[PeerHeaders.ClusterId] = MemberIds.ToText(handler.ClusterId);
        PeerMembers list = handler.ListMembers();
        if (list.Standing != PeerStanding.Settled)
        {
            exchange.ResponseHeaders[PeerHeaders.Standing] = list.Standing.ToString();
        }

        if (list.HasCommitted)
        {
            exchange.ResponseHeaders[PeerHeaders.Committed] = "true";
        }

        if (list.HasData is { } hasData)
        {
            exchange.ResponseHeaders[PeerHeaders.HasData] = hasData ? "true" : "false";
        }

        if (list.Origin is { } origin)
        {
            exchange.ResponseHeaders[PeerHeaders.Origin] = MemberIds.ToText(origin);
        }

        if (!list.Started.IsEmpty)
        {
            exchange.ResponseHeaders[PeerHeaders.Started] = MemberIds.ToList(list.Started);
        }

        if (list.BackupPosition is { } position)
        {
            exchange.ResponseHeaders[PeerHeaders.BackupPosition] = position.ToString(CultureInfo.InvariantCulture);
        }

        if (list.Takeover is { } takeover)
        {
            exchange.ResponseHeaders[PeerHeaders.Takeover] = takeover.Format();
        }

        return exchange.WriteAsync(200, "application/json", Json(list.Members));
    }

    /// <summary>An array of members as JSON, with a line break behind it.</summary>
    public static ReadOnlyMemory<byte> Json(ImmutableArray<Member> members)
    {
        var text = new ArrayBufferWriter<byte>();
        text.Write("["u8);
        for (int i = 0; i < members.Length; i++)
        {
            text.Write(i > 0 ? ","u8 : []);
            text.Write(MemberJson.WriteMember(members[i]));
        }

        text.Write("]\n"u8);
        return text.WrittenMemory;
    }
}
