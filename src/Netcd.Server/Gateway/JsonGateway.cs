using System.Buffers;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.Rpc.Http;
using Netcd.Rpc.Server;
using Netcd.Rpc.Wire;
using Netcd.Server.Calls;
using Netcd.Server.Limits;
using Netcd.Server.Uploads;

namespace Netcd.Server.Gateway;

/// <summary>
/// Answers <c>POST /v3/…</c> with JSON, by calling this server's own gRPC methods. Thread-safe. Statuses, error texts and framing are
/// those of grpc-gateway v2, which Debian's etcd 3.5 and etcd 3.6 have; the form of the JSON is that of official releases of 3.5.
/// </summary>
/// <param name="channel">Calls this server's methods.</param>
/// <param name="scheduler">Gives calls their turns to open, and to convert long lists.</param>
internal sealed class JsonGateway(LocalChannel channel, RequestScheduler scheduler) : IHttpHandler
{
    private const string Prefix = "/v3/";
    private const string OldPrefix = "/v3beta/";
    private const string MetadataPrefix = "Grpc-Metadata-";

    // grpc-gateway reads any number of 64 bits, gRPC itself at most 8 digits.
    private const int MaxTimeoutDigits = 18;

    private static readonly TimeSpan LongestTimeout = TimeSpan.FromDays(1);

    /// <summary>The pages of a gateway that calls over a channel.</summary>
    public static IEnumerable<KeyValuePair<string, IHttpHandler>> EndpointsOf(
        LocalChannel channel, RequestScheduler scheduler)
    {
        var gateway = new JsonGateway(channel, scheduler);
        return [new(Prefix, gateway), new(OldPrefix, gateway)];
    }

    /// <summary>Returns whether a path belongs to a call of the gateway.</summary>
    public static bool IsCall(string path) => RouteOf(path) is not null;

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (RouteOf(exchange.Path) is not { } route)
        {
            await WriteErrorAsync(new HttpPeer(exchange), new RpcStatus(RpcStatusCode.NotFound, "Not Found"));
            return;
        }

        if (GatewaySocket.IsAskedFor(exchange))
        {
            using GatewaySocket socket = await GatewaySocket.AcceptAsync(exchange);
            await CallAsync(exchange, route, socket, MetadataOf(exchange), timeout: null);
            return;
        }

        var peer = new HttpPeer(exchange);
        if (exchange.Method != "POST")
        {
            await WriteErrorAsync(peer, new RpcStatus(RpcStatusCode.Unimplemented, "Method Not Allowed"));
            return;
        }

        string wanted = exchange.RequestHeaders["Grpc-Timeout"].ToString();
        if (!TryTimeout(wanted, out TimeSpan? timeout))
        {
            await WriteErrorAsync(peer, new RpcStatus(RpcStatusCode.InvalidArgument, "invalid grpc-timeout: " + wanted));
            return;
        }

        await CallAsync(exchange, route, peer, [.. MetadataOf(exchange), new(BodyMemory.Metadata, "1")], timeout);
    }

    /// <summary>The time limit a client sets.</summary>
    /// <param name="header">Its header; empty: no limit.</param>
    /// <param name="timeout">The limit, at most a day.</param>
    /// <returns>False when it is malformed.</returns>
    internal static bool TryTimeout(string header, out TimeSpan? timeout)
    {
        timeout = null;
        if (header.Length == 0)
        {
            return true;
        }

        if (RpcTimeout.Parse(header, out TimeSpan limit, MaxTimeoutDigits) is not null)
        {
            return false;
        }

        timeout = limit < LongestTimeout ? limit : LongestTimeout;
        return true;
    }

    private static GatewayRoute? RouteOf(string path) => GatewayRoutes.All.GetValueOrDefault(
        path.StartsWith(OldPrefix, StringComparison.Ordinal) ? Prefix + path[OldPrefix.Length..] : path);

    private async ValueTask CallAsync(
        HttpExchange exchange, GatewayRoute route, IGatewayPeer peer, List<KeyValuePair<string, string>> metadata,
        TimeSpan? timeout)
    {
        TimeProvider clock = scheduler.World.Clock;
        long start = clock.GetTimestamp();
        Flow flow = HttpCalls.FlowOf(exchange);
        using var opening = new CallOpening(scheduler.Openings, flow, peer);
        if (await opening.WaitAsync(route) is { IsOK: false } refusal)
        {
            await WriteErrorAsync(peer, refusal);
            return;
        }

        using JsonTurn? turn = route.MayRead ? new JsonTurn(metadata) : null;
        GatewayWait.Add(metadata, opening.Queued);
        timeout -= clock.GetElapsedTime(start);

        // A client that has closed its side gets the answer all the same, unless that may take for ever.
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(route.Waits ? peer.Aborted : CancellationToken.None);
        var options = new RpcCallOptions { Metadata = metadata, Cancellation = cancellation.Token, Timeout = timeout };
        using LocalCall call = channel.Open(route.Method, options);
        byte[] request = opening.Finish();
        AbandonedCallTimer? timer = null;
        Task<RpcStatus?> sending = Task.FromResult<RpcStatus?>(null);
        try
        {
            if (route.TakesStream)
            {
                sending = SendAllAsync(route, peer, call, cancellation);
            }
            else
            {
                ResourcePool? logins = route.IsLogin ? scheduler.Logins : null;
                timer = route.MayQueue
                    ? new(cancellation, peer.Aborted, route.IsWrite(request), opening.Queued, logins)
                    : null;
                await call.WriteAsync(request, isLast: true);
            }

            await (route.GivesStream
                ? AnswerLinesAsync(route, peer, call, flow, sending)
                : AnswerAsync(route, peer, call, flow, timer, turn));
        }
        catch (Exception e) when (e is EndOfStreamException || IsOwnFault(e))
        {
            peer.Abort();
        }
        finally
        {
            timer?.Dispose();
            if (!sending.IsCompleted)
            {
                await cancellation.CancelAsync();
                await sending.ContinueWith(static _ => { }, TaskScheduler.Default);
            }
        }
    }

    /// <summary>Passes the client's requests on until it has sent all, or one that is none; the answers go on after that.</summary>
    /// <returns>The error for a request that could not be read, for which the call has been canceled.</returns>
    private static async Task<RpcStatus?> SendAllAsync(
        GatewayRoute route, IGatewayPeer peer, LocalCall call, CancellationTokenSource cancellation)
    {
        try
        {
            bool isOpen = true;
            while (isOpen && await peer.ReadAsync(cancellation.Token) is { } json)
            {
                isOpen = await call.WriteAsync(new JsonToProto(json).Encode(route.Request));
            }
        }
        catch (BadHttpRequestException e)
        {
            await cancellation.CancelAsync();
            return new RpcStatus(CodeOf(e), e.Message);
        }
        catch (Exception e) when (
            e is GatewayException or OperationCanceledException or IOException or WebSocketException)
        {
            // A request that is none ends the client's side, as in etcd; a call that is over tells its reader.
        }

        call.CompleteWrites();
        return null;
    }

    private static RpcStatusCode CodeOf(BadHttpRequestException refusal) => refusal.StatusCode switch
    {
        StatusCodes.Status413PayloadTooLarge or StatusCodes.Status429TooManyRequests => RpcStatusCode.ResourceExhausted,
        StatusCodes.Status503ServiceUnavailable => RpcStatusCode.Unavailable,
        _ => RpcStatusCode.InvalidArgument,
    };

    private async Task AnswerAsync(
        GatewayRoute route, IGatewayPeer peer, LocalCall call, Flow flow, AbandonedCallTimer? timer,
        JsonTurn? turn)
    {
        var json = new ArrayBufferWriter<byte>();
        try
        {
            // The last write may wait for the client, so the turn ends before it.
            using (turn)
            {
                await TryConvertAsync(route, peer, call, flow, json, timer, turn);
            }
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && !IsOwnFault(e))
        {
            if (peer is HttpPeer http && long.TryParse((e as RpcException)?.Trailers.FirstOrDefault(static t => t.Key == Overload.PushbackTrailer).Value, out long milliseconds))
            {
                http.AdviseRetry(TimeSpan.FromMilliseconds(milliseconds));
            }

            await WriteErrorAsync(peer, StatusOf(e));
            return;
        }

        await peer.WriteAnswerAsync(json.WrittenMemory);
    }

    private async Task AnswerLinesAsync(
        GatewayRoute route, IGatewayPeer peer, LocalCall call, Flow flow, Task<RpcStatus?> sending)
    {
        var json = new ArrayBufferWriter<byte>();
        bool hasStarted = false;
        try
        {
            while (true)
            {
                json.ResetWrittenCount();
                json.Write("{\"result\":"u8);
                if (!await TryConvertAsync(route, peer, call, flow, json))
                {
                    break;
                }

                json.Write("}"u8);
                hasStarted = true;
                await peer.WriteLineAsync(json.WrittenMemory);
            }

            await peer.CompleteAsync();
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && !IsOwnFault(e))
        {
            RpcStatus status = (e is OperationCanceledException ? await sending : null) ?? StatusOf(e);
            byte[] line = GatewayErrors.Line(status);
            await (hasStarted ? peer.WriteLineAsync(line) : peer.WriteErrorLineAsync(GatewayErrors.HttpStatusOf(status.Code), line));
        }
    }

    /// <summary>Converts the next response. Of a large one, all but the last part is sent immediately.</summary>
    /// <returns>False if the call has ended.</returns>
    /// <exception cref="EndOfStreamException">The call failed in the middle of a large response.</exception>
    private async ValueTask<bool> TryConvertAsync(
        GatewayRoute route, IGatewayPeer peer, LocalCall call, Flow flow, ArrayBufferWriter<byte> json,
        AbandonedCallTimer? timer = null, JsonTurn? turn = null)
    {
        int? next = await call.BeginMessageAsync();
        timer?.Dispose();
        if (next is not { } size)
        {
            return false;
        }

        bool isLarge = size >= StreamingJson.LargeMessage;
        try
        {
            if (isLarge)
            {
                await new StreamingJson(call, json, peer, scheduler.Work, flow, turn).WriteAsync(route.Response, size);
            }
            else
            {
                ReadOnlyMemory<byte> message = await call.PeekAsync(size);
                new ProtoToJson(json).Write(route.Response, message.Span);
                call.Skip(size);
            }

            return route.GivesStream || await call.BeginMessageAsync() is null;
        }
        catch (Exception e) when (isLarge && e is RpcException or OperationCanceledException)
        {
            throw new EndOfStreamException("a large response could not be completed", e);
        }
    }

    /// <summary>Such a call loses its connection, because some clients try another member after no error code.</summary>
    private static bool IsOwnFault(Exception e) => e is RpcException && MemberRefusals.IsOwnFault(e.Message);

    private static RpcStatus StatusOf(Exception e) => (e as RpcException)?.Status ?? new(RpcStatusCode.Canceled, "context canceled");

    private static ValueTask WriteErrorAsync(IGatewayPeer peer, in RpcStatus status)
    {
        string? challenge = status.Code == RpcStatusCode.Unauthenticated ? status.Message : null;
        return peer.WriteErrorAsync(GatewayErrors.HttpStatusOf(status.Code), challenge, GatewayErrors.Body(status));
    }

    private static List<KeyValuePair<string, string>> MetadataOf(HttpExchange exchange)
    {
        // The server tells calls of the gateway from those of gRPC clients by this name.
        List<KeyValuePair<string, string>> metadata = [new("grpcgateway-accept", exchange.RequestHeaders.Accept.ToString() is { Length: > 0 } accept ? accept : "*/*"), new(ClientAddress.Metadata, exchange.Peer)];
        if (exchange.RequestHeaders.Authorization is { Count: > 0 } authorization)
        {
            metadata.Add(new("authorization", authorization.ToString()));
        }
        else if (GatewaySocket.TokenOf(exchange) is { } token)
        {
            metadata.Add(new("authorization", token));
        }

        foreach ((string name, StringValues values) in exchange.RequestHeaders)
        {
            if (name.StartsWith(MetadataPrefix, StringComparison.OrdinalIgnoreCase))
            {
                metadata.Add(new(name[MetadataPrefix.Length..].ToLowerInvariant(), values.ToString()));
            }
        }

        return metadata;
    }
}
