using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Rpc.Connections;

namespace Netcd.Rpc.Http;

/// <summary>
/// One HTTP/1.1 connection, of Kestrel or ours, or one request of HTTP/2 that is not gRPC, with its features looked up once. Kestrel uses the
/// object for many requests one after the other, and so does this.
/// </summary>
internal sealed class HttpRequestContext
{
    private readonly KestrelConnection? _kestrel;
    private HttpExchange? _exchange;

    public HttpRequestContext(IFeatureCollection features)
    {
        Features = features;
        Request = features.GetRequiredFeature<IHttpRequestFeature>();
        Response = features.GetRequiredFeature<IHttpResponseFeature>();
        Body = features.GetRequiredFeature<IHttpResponseBodyFeature>();
        RequestBody = features.GetRequiredFeature<IRequestBodyPipeFeature>();
        Lifetime = features.GetRequiredFeature<IHttpRequestLifetimeFeature>();
        BodyLimit = features.Get<IHttpMaxRequestBodySizeFeature>();
        Connection = features.GetRequiredFeature<IHttpConnectionFeature>();
        Application = features.GetRequiredFeature<HttpApplication>();
        IsTls = features.Get<ITlsConnectionFeature>() is not null;
        IsHttp2 = Request.Protocol == "HTTP/2";
        _kestrel = features.Get<KestrelConnection>();
    }

    public IFeatureCollection Features { get; }

    /// <summary>What answers the requests of the listener.</summary>
    public HttpApplication Application { get; }

    public IHttpRequestFeature Request { get; }

    public IHttpResponseFeature Response { get; }

    public IHttpResponseBodyFeature Body { get; }

    public IRequestBodyPipeFeature RequestBody { get; }

    public IHttpMaxRequestBodySizeFeature? BodyLimit { get; }

    public IHttpRequestLifetimeFeature Lifetime { get; }

    public IHttpConnectionFeature Connection { get; }

    public bool IsHttp2 { get; }

    public bool IsTls { get; }

    /// <summary>Cancelled when the client has left or closed its side.</summary>
    public CancellationToken ClientLeft => _kestrel?.InputEnded ?? Lifetime.RequestAborted;

    /// <inheritdoc cref="DirectOutputStream.IsLost"/>
    public bool IsOutputLost => _kestrel is { Stream.IsLost: true };

    public X509Certificate2? ClientCertificate => !IsTls ? null : Features.Get<ITlsConnectionFeature>()?.ClientCertificate;

    public string Peer => Connection.RemoteIpAddress is { } address ? new IPEndPoint(address, Connection.RemotePort).ToString() : "@";

    public HttpExchange Exchange() => _exchange ??= new HttpExchange(this);

    /// <summary>The exchange of a feature collection: the one of the last request, when Kestrel uses its object again.</summary>
    public static HttpRequestContext Of(IFeatureCollection features)
    {
        if (features is not IHostContextContainer<HttpRequestContext> container)
        {
            return new HttpRequestContext(features);
        }

        return container.HostContext ??= new HttpRequestContext(features);
    }
}
