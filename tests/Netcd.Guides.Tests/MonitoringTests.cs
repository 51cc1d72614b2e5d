using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Guides.Tests.Shell;

namespace Netcd.Guides.Tests;

/// <summary>Dashboard and alerts ask for series that a member has, in sentences that Prometheus understands.</summary>
public sealed partial class MonitoringTests
{
    /// <summary>Series that exist only between members, or after a fault.</summary>
    private static readonly string[] OfPeers =
    [
        "etcd_network_peer_round_trip_time_seconds", "netcd_divergent_member", "netcd_set_aside_bytes",
    ];

    private static string Folder => Path.Join(RepositoryPaths.Root, "docs/guides/monitoring");

    [ExtendedFact]
    public void Every_series_that_is_asked_for_is_there()
    {
        using var shell = new GuideShell();
        Assert.Equal(0, shell.Run("echo 'prefix /a/ write-rate=1MB/s' > quotas", TimeSpan.FromMinutes(1)));
        shell.Open(
            "server",
            "etcd --backup-to backups --auto-tls --listen-metrics-urls https://localhost:2381 --quota-file quotas");
        Assert.Equal(0, shell.Run("until curl -sf http://localhost:2379/readyz; do :; done; curl -s http://localhost:2379/metrics", TimeSpan.FromMinutes(1)));
        var there = Declared().Matches(shell.Output).Select(static m => m.Groups[1].Value).Concat(OfPeers).ToHashSet();
        string asked = File.ReadAllText(Path.Join(Folder, "alerts.yml")) + string.Join('\n', Queries());
        string[] wanted = [.. Series().Matches(asked).Select(static m => m.Groups[1].Value).Distinct()];
        Assert.Equal([], wanted.Except(there));
    }

    [ExtendedFact]
    public void Prometheus_understands_the_queries_of_the_dashboard()
    {
        using var shell = new GuideShell();
        using var rules = new TempFolder();
        File.WriteAllText(rules["rules.yml"], "groups:\n- name: dashboard\n  rules:\n" + string.Concat(Queries().Select(static (query, i) =>
            $"  - record: query{i}\n    expr: {JsonSerializer.Serialize(query.Replace("$__rate_interval", "5m").Replace("$job", "etcd"))}\n")));
        Assert.True(shell.Run($"promtool check rules {rules["rules.yml"]}", TimeSpan.FromMinutes(1)) == 0, shell.Output);
    }

    private static string[] Queries()
    {
        using JsonDocument dashboard = JsonDocument.Parse(File.ReadAllText(Path.Join(Folder, "dashboard.json")));
        return [.. dashboard.RootElement.GetProperty("panels").EnumerateArray().SelectMany(static panel => panel.GetProperty("targets").EnumerateArray()).Select(static target => target.GetProperty("expr").GetString()!)];
    }

    [GeneratedRegex(@"^# TYPE (\w+)", RegexOptions.Multiline)]
    private static partial Regex Declared();

    [GeneratedRegex(@"\b((?:etcd|grpc|process|netcd)_\w+?)(?:_bucket|_sum)?\{")]
    private static partial Regex Series();
}
