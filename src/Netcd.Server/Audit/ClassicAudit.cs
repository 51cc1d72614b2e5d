using System.Buffers.Text;
using System.Text;
using Netcd.Rpc.Http;

namespace Netcd.Server.Audit;

/// <summary>Tells the audit log of requests of the v1 and v2 APIs: method and path, without query and body, which hold values and passwords.</summary>
internal sealed class ClassicAudit(IHttpHandler api, AuditLog log) : IHttpHandler
{
    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        string kind = exchange.Method is "GET" or "HEAD" ? AuditEvent.Reads : exchange.Path.Split('/') is [_, _, "auth" or "members", ..] ? AuditEvent.Admin : AuditEvent.Writes;
        var line = new AuditEvent { Request = $"{exchange.Method} {exchange.Path}", Kind = kind, User = null, Address = exchange.Peer, Outcome = "Canceled" };

        // The password is only checked while v2 authentication is on.
        if (exchange.RequestHeaders.Authorization.ToString().Split(' ') is [var scheme, var login] && scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase)
            && Base64.IsValid(login) && Encoding.UTF8.GetString(Convert.FromBase64String(login)).Split(':', 2) is [var name, _])
        {
            line.Details.Add(("claimed_user", name));
        }

        try
        {
            await api.HandleAsync(exchange);
            (line.Outcome, line.IsDenied) = ($"{exchange.StatusCode}", exchange.StatusCode == 401);
        }
        finally
        {
            log.Write(line);
        }
    }
}
