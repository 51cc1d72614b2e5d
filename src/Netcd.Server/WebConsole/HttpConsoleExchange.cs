using System.IO.Pipelines;
using System.Net;
using Netcd.Client;
using Netcd.Rpc.Http;
using Netcd.Server.Tls;
using Netcd.WebConsole.Http;

namespace Netcd.Server.WebConsole;

/// <summary>A request to the console at a port of this server.</summary>
/// <param name="exchange">The request.</param>
/// <param name="certificatesNameUsers"><c>--client-cert-auth</c>.</param>
/// <param name="access">Decides whether a request may access keys.</param>
/// <param name="dialAsync">Connects to the member on behalf of a remote address.</param>
internal sealed class HttpConsoleExchange(
    HttpExchange exchange,
    bool certificatesNameUsers,
    ConsoleAccess access,
    Func<IPEndPoint?, ValueTask<Stream>> dialAsync)
    : ConsoleExchange
{
    /// <inheritdoc/>
    public override string Method => exchange.Method;

    /// <inheritdoc/>
    public override string Path => exchange.Path;

    /// <inheritdoc/>
    public override string Query => exchange.QueryString;

    /// <inheritdoc/>
    public override bool IsTls => exchange.IsTls;

    /// <inheritdoc/>
    public override string? CertificateUser => certificatesNameUsers && exchange.ClientCertificate is { } certificate ? CommonName.Of(certificate) : null;

    /// <inheritdoc/>
    public override ConsoleRestriction? Restriction =>
        access.Restrict(exchange.IsTls, hasCertificate: exchange.ClientCertificate is not null);

    /// <inheritdoc/>
    public override CancellationToken Aborted => exchange.Aborted;

    /// <inheritdoc/>
    internal override IPAddress? Address =>
        IPEndPoint.TryParse(exchange.Peer, out IPEndPoint? peer) ? peer.Address : null;

    /// <summary>Makes the user's calls come from the browser's address, for throttles and the audit log.</summary>
    public override EtcdClientOptions ClientOptions(EtcdClientOptions shared)
    {
        // The session outlives this request, so the delegate must not hold on to it.
        Func<IPEndPoint?, ValueTask<Stream>> dial = dialAsync;
        IPEndPoint? browser = IPEndPoint.TryParse(exchange.Peer, out IPEndPoint? peer) ? peer : null;
        return shared with { Dial = (_, _) => dial(browser) };
    }

    /// <inheritdoc/>
    public override void Abort() => exchange.Abort();

    /// <inheritdoc/>
    public override string? Header(string name) => exchange.RequestHeaders.TryGetValue(name, out var values) ? values.ToString() : null;

    /// <inheritdoc/>
    public override async ValueTask<byte[]?> ReadBodyAsync(int limit)
    {
        using var body = new MemoryStream();
        while (true)
        {
            ReadResult result = await exchange.RequestBody.ReadAsync();
            bool fits = body.Length + result.Buffer.Length <= limit;
            foreach (ReadOnlyMemory<byte> part in fits ? result.Buffer : default)
            {
                body.Write(part.Span);
            }

            exchange.RequestBody.AdvanceTo(result.Buffer.End);
            if (result.IsCompleted || !fits)
            {
                return fits ? body.ToArray() : null;
            }
        }
    }

    /// <inheritdoc/>
    public override void SetHeader(string name, string value) => exchange.ResponseHeaders[name] = value;

    /// <inheritdoc/>
    public override ValueTask WriteAsync(int status, string contentType, ReadOnlyMemory<byte> body) => exchange.WriteAsync(status, contentType, body);

    /// <inheritdoc/>
    public override async ValueTask BeginAsync(string contentType)
    {
        exchange.ResponseHeaders.ContentType = contentType;
        await exchange.StartAsync();
        await exchange.FlushAsync();
    }

    /// <inheritdoc/>
    public override async ValueTask SendAsync(ReadOnlyMemory<byte> piece)
    {
        await exchange.ResponseBody.WriteAsync(piece);
        await exchange.FlushAsync();
    }
}
