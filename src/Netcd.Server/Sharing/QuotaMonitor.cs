using Netcd.Core.Host;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Quotas;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Sharing;
using Netcd.Storage;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Sharing;

/// <summary>Shows the quota rules in force and their use, and warns of rules that limit nothing. Thread-safe.</summary>
internal sealed class QuotaMonitor
{
    private const int MaxRules = 1000;
    private const int MaxFindings = 20;
    private const double NearlyFull = 0.8;

    private static readonly TimeSpan QuickMeasurement = TimeSpan.FromMilliseconds(250);

    private readonly EtcdMember _member;
    private readonly ILog _log;
    private readonly Lock _lock = new();
    private string[] _logged = [];

    public QuotaMonitor(EtcdMember member, MetricRegistry metrics, ILog log)
    {
        (_member, _log) = (member, log);
        string[] labels = ["kind", "name", "resource"];
        metrics.GaugesFrom(
            "netcd_quota_limit", "Each limit of the quota file: bytes, keys, leases or write-rate in bytes per second.",
            labels, () => Series(static use => use.Limit));
        metrics.GaugesFrom(
            "netcd_quota_used", "The use of each limit of the quota file, in the unit of the limit.",
            labels, () => Series(static use => use.Used));
    }

    /// <summary>Describes the rules that probably limit nothing.</summary>
    public string[] Warnings =>
        [.. Accounts.Select(a => a.Rule.WarningFor(_member.Auth.View)).OfType<string>().Take(MaxFindings)];

    /// <summary>The limits on stored data that are nearly reached. A limit of zero is meant to be.</summary>
    public IEnumerable<QuotaUse> NearLimit => UseOf(Accounts)
        .Where(static use => use is { Resource: not "write-rate", Limit: > 0 } && use.Used >= NearlyFull * use.Limit)
        .Take(MaxFindings);

    private IReadOnlyList<QuotaAccount> Accounts => _member.Kv.Quotas.Accounts;

    /// <summary>Updates the measurements in the background, and logs new warnings.</summary>
    public void Update()
    {
        lock (_lock)
        {
            foreach (QuotaAccount account in Accounts)
            {
                account.Rate?.EndWindow();
            }

            LogWarnings();
            if (Accounts.Count > 0 && !_member.IsRepairing)
            {
                _member.Tasks.RunAlone("quota measurement", _ => MeasureAsync());
            }
        }
    }

    /// <summary>Logs the warnings that were not there before.</summary>
    public void LogWarnings()
    {
        lock (_lock)
        {
            string[] warnings = _member.IsRepairing ? [] : Warnings;
            foreach (string warning in warnings.Except(_logged))
            {
                _log.Warn("a rule of the quota file probably limits nothing", [("warning", warning)]);
            }

            _logged = warnings;
        }
    }

    /// <summary>Adds the rules and leases that concern a prefix, as far as the caller may see them.</summary>
    /// <exception cref="InvalidDatabaseException">A page of the database is damaged.</exception>
    public async Task AddToAsync(UsageResponse usage, UsageRequest request, Permit permit)
    {
        QuotaAccount[] shown =
            [.. Accounts.Where(a => QuotaUsage.IsShown(a, request.Prefix.Span, permit)).Take(MaxRules)];
        await QuotaUsage.RefreshAsync(shown, _member.Scheduler.Work, QuickMeasurement);
        usage.Quotas.AddRange(UseOf(shown));
        if (request.Prefix.IsEmpty)
        {
            Dictionary<string, long> leases = _member.Kv.Quotas.Owners.Count();
            leases[""] = _member.Lessor.Count - leases.Values.Sum();
            usage.Leases.AddRange(leases
                .Where(user => user.Value > 0 && permit.SeeUser(user.Key) == EtcdError.None)
                .OrderByDescending(static user => user.Value)
                .Take(MaxFindings)
                .Select(static user => new LeaseCount { User = user.Key, Leases = user.Value }));
        }
    }

    private IEnumerable<QuotaUse> UseOf(IEnumerable<QuotaAccount> accounts) =>
        QuotaUsage.Of(accounts, _member.Kv.Quotas.Owners);

    private KeyValuePair<string[], double>[] Series(Func<QuotaUse, double> valueOf) =>
    [
        .. UseOf(Accounts).Where(use => valueOf(use) >= 0)
            .Select(use => KeyValuePair.Create((string[])[use.Kind, use.Name, use.Resource], valueOf(use))),
    ];

    private async Task MeasureAsync()
    {
        try
        {
            await QuotaUsage.RefreshAsync(Accounts, _member.Scheduler.Work, TimeSpan.Zero);
        }
        catch (InvalidDatabaseException)
        {
            // The member reports damage by itself.
            return;
        }
    }
}
