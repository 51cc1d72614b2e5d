using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Rpc.Http;

namespace Netcd.Server.Gateway;

/// <summary>A websocket: each text message is a request or an answer.</summary>
internal sealed class GatewaySocket : IGatewayPeer, IDisposable
{
    /// <summary>As the largest gRPC message.</summary>
    private const int MaxMessageBytes = 2 << 20;

    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(30);

    private readonly HttpExchange _exchange;
    private readonly WebSocket _socket;
    private readonly byte[] _buffer = new byte[16 << 10];

    private GatewaySocket(HttpExchange exchange, WebSocket socket)
    {
        _exchange = exchange;
        _socket = socket;
    }

    /// <inheritdoc/>
    public CancellationToken Aborted => _exchange.Aborted;

    /// <summary>Whether a request asks for a websocket.</summary>
    public static bool IsAskedFor(HttpExchange exchange) =>
        exchange.RequestHeaders.Upgrade.ToString().Equals("websocket", StringComparison.OrdinalIgnoreCase)
        && exchange.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true };

    /// <summary>The token that a browser sends as a sub-protocol, since it cannot set headers: <c>Bearer, TOKEN</c>. Null when there is none.</summary>
    public static string? TokenOf(HttpExchange exchange)
    {
        string[] protocols = exchange.RequestHeaders.SecWebSocketProtocol.ToString().Split(',', StringSplitOptions.TrimEntries);
        return protocols is ["Bearer", { Length: > 0 } token, ..] ? token : null;
    }

    /// <summary>Answers the handshake (RFC 6455, section 4.2.2).</summary>
    public static async ValueTask<GatewaySocket> AcceptAsync(HttpExchange exchange)
    {
        const string Guid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
        byte[] key = Encoding.ASCII.GetBytes(exchange.RequestHeaders.SecWebSocketKey.ToString() + Guid);
        exchange.ResponseHeaders.Connection = "Upgrade";
        exchange.ResponseHeaders.Upgrade = "websocket";
        exchange.ResponseHeaders.SecWebSocketAccept = Convert.ToBase64String(SHA1.HashData(key));
        if (TokenOf(exchange) is not null)
        {
            exchange.ResponseHeaders.SecWebSocketProtocol = "Bearer";
        }

        Stream stream = await exchange.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        return new GatewaySocket(exchange, WebSocket.CreateFromStream(stream, new WebSocketCreationOptions { IsServer = true, KeepAliveInterval = PingInterval }));
    }

    /// <inheritdoc/>
    public async ValueTask<byte[]?> ReadAsync(CancellationToken cancellation)
    {
        using var message = new MemoryStream();
        while (true)
        {
            ValueWebSocketReceiveResult part = await _socket.ReceiveAsync(_buffer.AsMemory(), cancellation);
            if (part.MessageType == WebSocketMessageType.Close)
            {
                return null;
            }

            message.Write(_buffer, 0, part.Count);
            if (message.Length > MaxMessageBytes)
            {
                throw new BadHttpRequestException("message too large", StatusCodes.Status413PayloadTooLarge);
            }

            if (part.EndOfMessage)
            {
                return ValueOf(message.ToArray());
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask WriteAnswerAsync(ReadOnlyMemory<byte> json) => WriteLineAsync(json);

    /// <inheritdoc/>
    public ValueTask WriteErrorAsync(int status, string? challenge, ReadOnlyMemory<byte> json) => WriteLineAsync(json);

    /// <inheritdoc/>
    public ValueTask WriteErrorLineAsync(int status, ReadOnlyMemory<byte> json) => WriteLineAsync(json);

    /// <inheritdoc/>
    public ValueTask WriteLineAsync(ReadOnlyMemory<byte> json) => _socket.SendAsync(json, WebSocketMessageType.Text, endOfMessage: true, Aborted);

    /// <inheritdoc/>
    public ValueTask WritePartAsync(ReadOnlyMemory<byte> json) =>
        _socket.SendAsync(json, WebSocketMessageType.Text, endOfMessage: false, Aborted);

    /// <inheritdoc/>
    public void Abort() => _socket.Abort();

    /// <inheritdoc/>
    public async ValueTask CompleteAsync() => await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, Aborted);

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();

    private static byte[] ValueOf(byte[] message) =>
        JsonValueSplitter.FirstValue(message, isWhole: true) is { IsEmpty: false } value
            ? value.ToArray()
            : throw new GatewayException("unexpected EOF");
}
