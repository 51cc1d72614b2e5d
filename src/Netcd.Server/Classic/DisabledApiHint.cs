using Netcd.Core.Membership;
using Netcd.Rpc.Http;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Classic;

/// <summary>
/// Logs how to enable the v1 and v2 APIs when a client first asks for their keys. The response remains etcd's plain
/// 404, which clients use to detect that the APIs are missing.
/// </summary>
internal sealed class DisabledApiHint(IHttpHandler next, EtcdRelease release, ILog log) : IHttpHandler
{
    private bool _isLogged;

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        bool isClassic = exchange.Path.StartsWith("/v1/", StringComparison.Ordinal)
            || exchange.Path.StartsWith("/v2/keys", StringComparison.Ordinal);
        if (isClassic && !Interlocked.Exchange(ref _isLogged, true))
        {
            log.Warn("a client got 404 because the v1 and v2 APIs are off. " + (release.HasStorageVersion
                ? $"This member emulates etcd {release.Line.MajorMinor}, which does not have them. To try them, stop "
                    + "it and use a new data directory: etcd --enable-v2 --data-dir v2.etcd"
                : "To serve them, restart this member with --enable-v2"));
        }

        return next.HandleAsync(exchange);
    }
}
