using System.Text;
using Netcd.Primitives.GoText;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Health;

/// <summary>/livez, /readyz, or one of their checks.</summary>
internal sealed class HealthCheckEndpoint : IHttpHandler
{
    private readonly string _kind;
    private readonly string _path;
    private readonly IReadOnlyList<HealthCheck> _checks;
    private readonly MetricFamilyOf<Gauge> _results;
    private readonly MetricFamilyOf<Counter> _runs;
    private readonly ILog _log;

    /// <summary>Creates an endpoint.</summary>
    /// <param name="kind"><c>livez</c> or <c>readyz</c>, for the metrics.</param>
    /// <param name="path">Its path, for the log.</param>
    /// <param name="checks">What it checks, in the order of the answer.</param>
    /// <param name="registry">Where results are counted.</param>
    /// <param name="log">Where failures are told.</param>
    public HealthCheckEndpoint(string kind, string path, IReadOnlyList<HealthCheck> checks, MetricRegistry registry, ILog log)
    {
        _kind = kind;
        _path = path;
        _checks = checks;
        _log = log;
        _results = registry.Gauges("etcd_server_healthcheck", "The result of each kind of healthcheck.", "type", "name");
        _runs = registry.Counters("etcd_server_healthchecks_total", "The total number of each kind of healthcheck.", "type", "name", "status");
    }

    /// <summary>All endpoints of a member by path.</summary>
    public static IEnumerable<KeyValuePair<string, IHttpHandler>> AllOf(IMemberHealth health, MetricRegistry registry, ILog log)
    {
        var serializable = new HealthCheck("serializable_read", () => health.ReadAsync(isSerializable: true));

        // Who is asked whether it lives, and has much to read, must not be killed for it.
        var alive = new HealthCheck(serializable.Name, () => health.IsStarting ? new((string?)null) : serializable.RunAsync());
        HealthCheck[] ready =
        [
            new("data_corruption", () => ValueTask.FromResult(health.Alarms.Any(a => AlarmNames.Of(a.Alarm) == "CORRUPT")
                ? "alarm activated: CORRUPT"
                : health.Divergence)),
            serializable,
            new("linearizable_read", () => health.ReadAsync(isSerializable: false)),
            new("non_learner", () => ValueTask.FromResult(health.IsLearner ? "not supported for learner" : null)),
            new("disk", () => ValueTask.FromResult(health.DiskStall)) { IsQuiet = true },
        ];
        foreach ((string kind, HealthCheck[] checks) in ((string, HealthCheck[])[])[("livez", [alive]), ("readyz", ready)])
        {
            yield return new("/" + kind, new HealthCheckEndpoint(kind, "/" + kind, checks, registry, log));
            foreach (HealthCheck check in checks)
            {
                string path = $"/{kind}/{check.Name}";
                yield return new(path, new HealthCheckEndpoint(kind, path, [check], registry, log));
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != "GET")
        {
            _log.Warn("Health request error", [("path", _path), ("status-code", 405)]);
            await PlainResponses.MethodNotAllowed(exchange);
            return;
        }

        var query = new QueryParameters(exchange.QueryString);
        HashSet<string> excluded = _path == "/" + _kind ? query.All("exclude") : [];
        (bool isHealthy, string reason) = await RunAsync(excluded);
        if (!isHealthy)
        {
            _log.Error("Health check error", [("path", _path), ("reason", reason), ("status-code", 503)]);
            await PlainResponses.Error(exchange, 503, reason);
            return;
        }

        _log.Debug("Health check OK", [("path", _path), ("reason", reason), ("status-code", 200)]);
        exchange.ResponseHeaders.XContentTypeOptions = "nosniff";
        await exchange.WriteAsync(200, PlainResponses.Text, (query.Has("verbose") ? reason : "") + "ok\n");
    }

    private async ValueTask<(bool IsHealthy, string Reason)> RunAsync(HashSet<string> excluded)
    {
        var lines = new StringBuilder();
        bool isHealthy = true;
        foreach (HealthCheck check in _checks)
        {
            if (excluded.Remove(check.Name))
            {
                continue;
            }

            string? failure = await check.RunAsync();
            if (failure is null && check.IsQuiet && _checks.Count > 1)
            {
                continue;
            }

            isHealthy &= failure is null;
            lines.Append(failure is null ? $"[+]{check.Name} ok\n" : $"[-]{check.Name} failed: {failure}\n");
            if (!check.IsQuiet)
            {
                _results.With(_kind, check.Name).Set(failure is null ? 1 : 0);
                _runs.With(_kind, check.Name, failure is null ? "success" : "error").Add();
            }
        }

        if (excluded.Count > 0)
        {
            _log.Warn("some health checks cannot be excluded", [("missing-health-checks", string.Join(',', excluded.Select(GoQuote.Quote)))]);
        }

        return (isHealthy, lines.ToString());
    }
}
