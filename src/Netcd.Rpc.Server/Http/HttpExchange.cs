using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Netcd.Rpc.Http;

/// <summary>
/// One HTTP request that is not gRPC, and its response. Belongs to the handler; the object serves the next request of the connection
/// when the handler is done, so keep it no longer.
/// </summary>
internal sealed class HttpExchange
{
    /// <summary>The bytes of a body that a handler can read before it must decide whether to hold it back.</summary>
    public const int SmallBody = 60 << 10;

    private const long DefaultMaxBodySize = 16 * 1024 * 1024;

    private readonly HttpRequestContext _context;

    internal HttpExchange(HttpRequestContext context) => _context = context;

    /// <summary>Request method, upper case as sent.</summary>
    public string Method => _context.Request.Method;

    /// <summary>Decoded path without the query.</summary>
    public string Path => _context.Request.Path;

    /// <summary>Path and query exactly as sent.</summary>
    public string RawTarget => _context.Request.RawTarget;

    /// <summary>Query with its leading <c>?</c>, not decoded; empty when there is none.</summary>
    public string QueryString => _context.Request.QueryString;

    /// <summary><c>HTTP/1.0</c>, <c>HTTP/1.1</c> or <c>HTTP/2</c>.</summary>
    public string Protocol => _context.Request.Protocol;

    /// <summary>Whether the connection uses TLS.</summary>
    public bool IsTls => _context.IsTls;

    /// <summary>Request headers.</summary>
    public IHeaderDictionary RequestHeaders => _context.Request.Headers;

    /// <summary>Request body. Reading above <see cref="MaxRequestBodySize"/> throws, which becomes status 413.</summary>
    public PipeReader RequestBody => _context.RequestBody.Reader;

    /// <summary>The client's verified certificate; null without TLS or without a certificate.</summary>
    public X509Certificate2? ClientCertificate => _context.ClientCertificate;

    /// <summary>The stored hash with which a handler has compared this request's password, and the result.</summary>
    public (string? Hash, bool Matches) CheckedPassword { get; set; }

    /// <summary>The client's address; null for a unix socket.</summary>
    public IPAddress? RemoteAddress => _context.Connection.RemoteIpAddress;

    /// <summary>The client's address as text, <c>ip:port</c>; <c>@</c> for a unix socket.</summary>
    public string Peer => _context.Peer;

    /// <summary>
    /// Cancelled when the client has disconnected, or has closed its side of an HTTP/1 connection (it may still read a response). For handlers that wait
    /// long; reading, writing and short work need no token.
    /// </summary>
    public CancellationToken Aborted => _context.ClientLeft;

    /// <summary>Status of the response, 200 at first. Fixed once the response has started.</summary>
    public int StatusCode
    {
        get => _context.Response.StatusCode;
        set => _context.Response.StatusCode = value;
    }

    /// <summary>Response headers. Fixed once the response has started.</summary>
    public IHeaderDictionary ResponseHeaders => _context.Response.Headers;

    /// <summary>Whether status and headers are on their way.</summary>
    public bool HasStarted => _context.Response.HasStarted;

    /// <summary>Response body; chunked when no content length is set. Call <see cref="StartAsync"/> before the first use.</summary>
    public PipeWriter ResponseBody => _context.Body.Writer;

    /// <summary>Largest request body in bytes, null for no limit. Set it before reading; 16 MiB at first.</summary>
    public long? MaxRequestBodySize
    {
        get => _context.BodyLimit?.MaxRequestBodySize;
        set => _context.BodyLimit!.MaxRequestBodySize = value;
    }

    /// <summary>Kestrel's features, for rare needs such as the upgrade to a websocket.</summary>
    public IFeatureCollection Features => _context.Features;

    /// <summary>Fixes status and headers. They leave with the first flush.</summary>
    public Task StartAsync() => _context.Body.StartAsync();

    /// <summary>Sends what has been written, headers first, and waits until the client has room.</summary>
    /// <exception cref="OperationCanceledException">The client is gone.</exception>
    public async ValueTask FlushAsync()
    {
        FlushResult result = await ResponseBody.FlushAsync();
        if (result.IsCompleted || _context.IsOutputLost)
        {
            throw new OperationCanceledException("the client is gone", Aborted);
        }
    }

    /// <summary>Answers with a whole body.</summary>
    public async ValueTask WriteAsync(int statusCode, string contentType, ReadOnlyMemory<byte> body)
    {
        StatusCode = statusCode;
        ResponseHeaders.ContentType = contentType;
        ResponseHeaders.ContentLength = body.Length;
        if (Method == HttpMethods.Head || body.IsEmpty)
        {
            return;
        }

        await StartAsync();
        await ResponseBody.WriteAsync(body);
    }

    /// <summary>Answers with a text in UTF-8.</summary>
    public ValueTask WriteAsync(int statusCode, string contentType, string body) => WriteAsync(statusCode, contentType, Encoding.UTF8.GetBytes(body));

    /// <summary>The whole request body.</summary>
    /// <exception cref="BadHttpRequestException">The body is above <see cref="MaxRequestBodySize"/> or malformed; let it pass through.</exception>
    public async ValueTask<byte[]> ReadBodyAsync()
    {
        using var body = new MemoryStream();
        await RequestBody.CopyToAsync(body);
        return body.ToArray();
    }

    /// <summary>Holds the request body back until a task completes, without blocking other HTTP/2 streams.</summary>
    public Task HoldBodyAsync(Task admitted) =>
        !admitted.IsCompleted && _context.Request is HttpRequestFeatures own ? own.HoldBodyAsync(admitted) : admitted;

    /// <summary>Cuts the connection (HTTP/1.1) or resets the stream (HTTP/2).</summary>
    public void Abort() => _context.Lifetime.Abort();

    internal HttpExchange Begin()
    {
        MaxRequestBodySize = DefaultMaxBodySize;
        CheckedPassword = default;
        return this;
    }
}
