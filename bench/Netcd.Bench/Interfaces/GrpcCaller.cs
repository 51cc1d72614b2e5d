using System.Net;
using System.Net.Security;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using static Netcd.Bench.Interfaces.SampleKeys;

namespace Netcd.Bench.Interfaces;

/// <summary>One gRPC connection. Unary calls have a deadline, as those of most clients do.</summary>
internal sealed class GrpcCaller(IPEndPoint server, Func<SslClientAuthenticationOptions>? tls) : IDisposable
{
    private readonly RpcChannel _channel =
        new(server, new RpcChannelOptions { NextTls = tls, MaxReceiveMessageSize = int.MaxValue });

    /// <summary>The token that calls carry, or null.</summary>
    public string? Token { get; set; }

    private RpcCallOptions Options =>
        new() { Timeout = TimeSpan.FromMinutes(5), Metadata = Token is null ? null : [new("token", Token)] };

    /// <summary>Returns a caller with a connection of its own to the same server.</summary>
    public GrpcCaller Another() => new(server, tls);

    /// <summary>Calls a method such as <c>KV/Put</c>, or a whole path.</summary>
    public async Task<byte[]> CallAsync(string method, IMessage request) =>
        await _channel.UnaryAsync(PathOf(method), request.ToByteArray(), Options);

    public async Task<T> CallAsync<T>(string method, IMessage request, MessageParser<T> parser)
        where T : IMessage<T> => parser.ParseFrom(await CallAsync(method, request));

    /// <summary>Writes a key, and returns the revision.</summary>
    public async Task<long> PutAsync(string key, ByteString value) =>
        (await CallAsync("KV/Put", new PutRequest { Key = Bytes(key), Value = value }, PutResponse.Parser))
        .Header.Revision;

    /// <exception cref="InvalidOperationException">The key does not exist.</exception>
    public async Task<RangeResponse> GetAsync(string key, long revision = 0) =>
        await RangeAsync(new RangeRequest { Key = Bytes(key), Revision = revision }) is { Count: 1 } response
            ? response
            : throw new InvalidOperationException($"{key} is missing.");

    public Task<RangeResponse> RangeAsync(RangeRequest request) => CallAsync("KV/Range", request, RangeResponse.Parser);

    public async Task<long> GrantAsync() =>
        (await CallAsync("Lease/LeaseGrant", new LeaseGrantRequest { TTL = 3600 }, LeaseGrantResponse.Parser)).ID;

    public RpcClientStream<TRequest, TResponse> Open<TRequest, TResponse>(string method, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        _channel.OpenStream<TRequest, TResponse>(PathOf(method), parser, Options with { Timeout = null });

    public void Dispose() => _channel.Dispose();

    private static string PathOf(string method) => method[0] == '/' ? method : $"/etcdserverpb.{method}";
}
