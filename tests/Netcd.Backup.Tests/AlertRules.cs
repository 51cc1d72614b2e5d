using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

/// <summary>Lets promtool evaluate the manual's alerts on a member's real metrics.</summary>
internal static class AlertRules
{
    /// <summary>Requires that an alert is silent for a day of the first page, and fires on the second page.</summary>
    public static void RequireFiring(string alert, string before, string after)
    {
        Dictionary<string, string> earlier = SeriesOf(before);
        IEnumerable<string> inputs = SeriesOf(after).Select(
            it => $"{{series: '{it.Key}', values: '{earlier.GetValueOrDefault(it.Key, "0")}x365 {it.Value}x10'}}");
        string query = $"'count(ALERTS{{alertname=\"{alert}\",alertstate=\"firing\"}})'";
        using var folder = new TempFolder();
        File.WriteAllText(folder["test.yml"], $$"""
            rule_files: ['{{Path.Join(RepositoryPaths.Root, "docs/guides/monitoring/alerts.yml")}}']
            evaluation_interval: 4m
            tests:
            - interval: 4m
              input_series: [{{string.Join(", ", inputs)}}]
              promql_expr_test:
              - {expr: {{query}}, eval_time: 1440m, exp_samples: []}
              - {expr: {{query}}, eval_time: 1490m, exp_samples: [{labels: '{}', value: 1}]}
            """);
        CommandResult result = ProcessRunner.Run("promtool", ["test", "rules", folder["test.yml"]], Ctl.Timeout);
        Assert.True(result.ExitCode == 0, $"{alert}: {result.StdoutText}{result.StderrText}");
    }

    /// <summary>Returns the backup's series that have no labels, as Prometheus stores them for the job.</summary>
    private static Dictionary<string, string> SeriesOf(string page) => page.Split('\n')
        .Where(static line => line.StartsWith("netcd_", StringComparison.Ordinal) && line.Contains("backup")
            && !line.Contains('{'))
        .Select(static line => line.Split(' '))
        .ToDictionary(static words => words[0] + "{job=\"etcd\"}", static words => $"{double.Parse(words[1]):F0}");
}
