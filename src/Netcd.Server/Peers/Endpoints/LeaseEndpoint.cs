using System.Buffers;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Netcd.Core.Replication.Peers;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Peers.Calls;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>POST /leases renews a lease, POST /leases/internal tells what is left of one. Only the leader can.</summary>
internal sealed class LeaseEndpoint(HttpPeerTransport transport) : IHttpHandler
{
    /// <summary>Text of status 404.</summary>
    public const string NotFound = "lease not found";

    private const string AppliedIndexTimeout = "waiting for node to catch up its applied index has timed out";
    private const string NotPrimary = "not a primary lessor";
    private const int MaxRequestBytes = 64 << 10;
    private const int PieceBytes = 64 << 10;

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != "POST")
        {
            await PlainResponses.Error(exchange, 405, "Method Not Allowed");
            return;
        }

        exchange.MaxRequestBodySize = MaxRequestBytes;
        byte[] body;
        try
        {
            body = await exchange.ReadBodyAsync();
        }
        catch (BadHttpRequestException e) when (e.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            await PeerRequest.ErrorAndClose(exchange, e.StatusCode, "request body too large");
            return;
        }

        if (exchange.Path == "/leases")
        {
            await RenewAsync(exchange, body);
        }
        else
        {
            await GetAsync(exchange, body);
        }
    }

    private async ValueTask RenewAsync(HttpExchange exchange, byte[] body)
    {
        LeaseKeepAliveRequest request;
        try
        {
            request = LeaseKeepAliveRequest.Parser.ParseFrom(body);
        }
        catch (InvalidProtocolBufferException)
        {
            await PlainResponses.Error(exchange, 400, "error unmarshalling request");
            return;
        }

        PeerResult<long> result = await transport.Handler!.RenewLeaseAsync(request.ID, exchange.Aborted);
        if (result.Succeeded)
        {
            await exchange.WriteAsync(200, "application/protobuf", new LeaseKeepAliveResponse { ID = request.ID, TTL = result.Value }.ToByteArray());
            return;
        }

        await FailAsync(exchange, result.Error, otherStatus: 400);
    }

    private async ValueTask GetAsync(HttpExchange exchange, byte[] body)
    {
        if (LeaseInternal.ReadRequest(body) is not { } request)
        {
            await PlainResponses.Error(exchange, 400, "error unmarshalling request");
            return;
        }

        PeerResult<EncodedLease> result = await transport.Handler!.GetLeaseAsync(request);
        if (result.Succeeded)
        {
            await SendAsync(exchange, result.Value!);
            return;
        }

        await FailAsync(exchange, result.Error, otherStatus: 500);
    }

    // The connection copies what it is given, so a long list is sent in pieces.
    private static async ValueTask SendAsync(HttpExchange exchange, EncodedLease lease)
    {
        (byte[] start, ReadOnlyMemory<byte> fields) = (LeaseInternal.StartOf(lease), lease.Fields);
        exchange.ResponseHeaders.ContentType = "application/protobuf";
        exchange.ResponseHeaders.ContentLength = start.Length + fields.Length;
        await exchange.StartAsync();
        exchange.ResponseBody.Write(start);
        for (int sent = 0; sent < fields.Length; sent += PieceBytes)
        {
            exchange.ResponseBody.Write(fields.Span.Slice(sent, Math.Min(PieceBytes, fields.Length - sent)));
            await exchange.FlushAsync();
        }
    }

    private static ValueTask FailAsync(HttpExchange exchange, EtcdError error, int otherStatus) => error switch
    {
        EtcdError.LeaseNotFound => PlainResponses.Error(exchange, 404, NotFound),
        EtcdError.TimeoutWaitAppliedIndex => PlainResponses.Error(exchange, 408, AppliedIndexTimeout),
        EtcdError.NotLeader => PlainResponses.Error(exchange, otherStatus, NotPrimary),
        _ => PlainResponses.Error(exchange, otherStatus, error.Message()),
    };
}
