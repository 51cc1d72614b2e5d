using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Client;

/// <summary>
/// gRPC calls to one endpoint over one HTTP/2 connection, which is made by the first call and made again when it is lost. When calls use up the
/// streams that the server or a proxy allows on it, there are more connections.
/// Thread-safe.
/// </summary>
internal sealed class RpcChannel : IDisposable
{
    private readonly EndPoint _endPoint;
    private readonly RpcChannelOptions _options;
    private readonly HttpMessageInvoker _http;
    private readonly Uri _base;
    private readonly Connector _connector;
    private readonly CancellationTokenSource _closed = new();

    /// <summary>Creates a channel; connects at the first call.</summary>
    /// <param name="endPoint">An <see cref="IPEndPoint"/>, a <see cref="DnsEndPoint"/> or a <see cref="UnixDomainSocketEndPoint"/>.</param>
    /// <param name="options">Settings; null for the defaults.</param>
    public RpcChannel(EndPoint endPoint, RpcChannelOptions? options = null)
    {
        _endPoint = endPoint;
        _options = options ?? new RpcChannelOptions();
        string authority = _options.Authority ?? endPoint switch
        {
            DnsEndPoint dns => $"{dns.Host}:{dns.Port}",
            IPEndPoint ip => ip.ToString(),
            _ => "localhost",
        };
        _base = new Uri($"{(_options.Tls is null && _options.NextTls is null ? "http" : "https")}://{authority}");
        _connector = new Connector(endPoint, _options, _base.IdnHost);
        var handler = new SocketsHttpHandler
        {
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            PooledConnectionLifetime = Timeout.InfiniteTimeSpan,
            ConnectTimeout = _options.ConnectTimeout,
            InitialHttp2StreamWindowSize = _options.StreamWindowSize,
            KeepAlivePingDelay = _options.KeepAliveInterval,
            KeepAlivePingTimeout = _options.KeepAliveTimeout,
            KeepAlivePingPolicy = _options.KeepAliveWithoutCalls ? HttpKeepAlivePingPolicy.Always : HttpKeepAlivePingPolicy.WithActiveRequests,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            UseCookies = false,
            UseProxy = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = (_, token) => _connector.ConnectAsync(token),
        };
        _http = new HttpMessageInvoker(handler);
    }

    /// <summary>Where this channel connects to.</summary>
    public EndPoint EndPoint => _endPoint;

    /// <summary>
    /// A number that changes when a connection is closed, so that the next call may use a new one. It does not cover
    /// connections from <see cref="RpcChannelOptions.Dial"/> without TLS.
    /// </summary>
    public int Generation => _connector.Generation;

    internal RpcChannelOptions Options => _options;

    /// <summary>Canceled when the channel is disposed.</summary>
    internal CancellationToken Closed => _closed.Token;

    /// <summary>The cause of a transport failure: a server that closes a new connection makes it fail in many ways.</summary>
    internal Exception CauseOf(Exception failure) => _connector.Refusal ?? failure;

    /// <summary>A call with one request and one response, as bytes.</summary>
    /// <param name="path">Wire path, for example <c>/etcdserverpb.KV/Range</c>.</param>
    /// <param name="request">The message.</param>
    /// <param name="options">Time limit, metadata, cancellation.</param>
    /// <exception cref="RpcException">The call failed.</exception>
    /// <exception cref="OperationCanceledException">The caller's token was cancelled.</exception>
    public async ValueTask<byte[]> UnaryAsync(string path, ReadOnlyMemory<byte> request, RpcCallOptions options = default)
    {
        RpcClientStream stream = Start(path, MessageContent.Of(request, _options.MaxSendMessageSize), options);
        await using ConfiguredAsyncDisposable end = stream.ConfigureAwait(false);
        stream.AllocatesLargeMessages = true;
        RpcMessage message = await ReadOnlyAsync(stream).ConfigureAwait(false);
        byte[] response = stream.LargeMessage ?? message.Payload.ToArray();
        await EndAsync(stream).ConfigureAwait(false);
        return response;
    }

    /// <summary>A call with one request and one response on Protobuf messages.</summary>
    /// <inheritdoc cref="UnaryAsync(string, ReadOnlyMemory{byte}, RpcCallOptions)"/>
    public async ValueTask<TResponse> UnaryAsync<TRequest, TResponse>(string path, TRequest request, MessageParser<TResponse> parser, RpcCallOptions options = default)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        RpcClientStream stream = Start(path, MessageContent.Of(request, _options.MaxSendMessageSize), options);
        await using ConfiguredAsyncDisposable end = stream.ConfigureAwait(false);
        TResponse response = RpcClientStream.Parse((await ReadOnlyAsync(stream).ConfigureAwait(false)).Payload, parser);
        await EndAsync(stream).ConfigureAwait(false);
        return response;
    }

    /// <summary>Opens a call of any kind. The caller disposes the stream, which cancels a call that is still open.</summary>
    public RpcClientStream OpenStream(string path, RpcCallOptions options = default) => Start(path, new DuplexContent(), options);

    /// <summary>Opens a call of any kind on Protobuf messages.</summary>
    /// <inheritdoc cref="OpenStream(string, RpcCallOptions)"/>
    public RpcClientStream<TRequest, TResponse> OpenStream<TRequest, TResponse>(string path, MessageParser<TResponse> parser, RpcCallOptions options = default)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        new(OpenStream(path, options), parser);

    /// <summary>Closes the connection; open calls fail.</summary>
    public void Dispose()
    {
        // The HTTP client keeps a connection open for as long as it has calls, so they must be canceled.
        _ = _closed.CancelAsync();
        _http.Dispose();
    }

    private static async ValueTask<RpcMessage> ReadOnlyAsync(RpcClientStream stream)
    {
        RpcMessage message = await stream.ReadAsync().ConfigureAwait(false);
        return message.IsEnd ? throw new RpcException(RpcStatusCode.Internal, "the server sent no message") : message;
    }

    private static async ValueTask EndAsync(RpcClientStream stream)
    {
        // The status follows the message: success is known only now.
        if (!(await stream.ReadAsync().ConfigureAwait(false)).IsEnd)
        {
            throw new RpcException(RpcStatusCode.Internal, "the server sent more than one message");
        }
    }

    private RpcClientStream Start(string path, HttpContent content, RpcCallOptions options)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, new Uri(_base, path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = content,
        };
        content.Headers.TryAddWithoutValidation("content-type", "application/grpc");
        request.Headers.TryAddWithoutValidation("te", "trailers");
        request.Headers.TryAddWithoutValidation("user-agent", _options.UserAgent);
        request.Headers.TryAddWithoutValidation("grpc-accept-encoding", "identity,gzip");
        if (options.Timeout is { } timeout)
        {
            request.Headers.TryAddWithoutValidation("grpc-timeout", RpcTimeout.Format(timeout));
        }

        foreach ((string name, string value) in options.Metadata ?? [])
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        return new RpcClientStream(this, _http, request, options);
    }
}
