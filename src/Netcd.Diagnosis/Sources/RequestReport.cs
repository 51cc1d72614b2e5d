using System.Globalization;

namespace Netcd.Diagnosis.Sources;

/// <summary>What a member's metrics say about its key-value requests since it started.</summary>
/// <param name="Errors">The number of failed requests, or null if it is not reported.</param>
/// <param name="Buckets">The cumulative histogram of their durations. etcd has one only with extensive metrics.</param>
internal sealed record RequestReport(double? Errors, IReadOnlyList<(double Seconds, double Count)> Buckets)
{
    private const string DurationName = "netcd_kv_request_duration_seconds";
    private const string ErrorsName = "netcd_kv_request_errors_total";

    /// <summary>The metrics that are read from netcd.</summary>
    public static string[] Names => [DurationName, ErrorsName];

    public static RequestReport Of(MetricsPage page) => new(
        page.Sum(ErrorsName) ?? page.Sum(
            "grpc_server_handled_total", static l => IsKv(l) && MetricsPage.LabelOf(l, "grpc_code") != "OK"),
        [
            .. (page.Values(DurationName + "_bucket") is [_, ..] own
                    ? own
                    : page.Values("grpc_server_handling_seconds_bucket").Where(static series => IsKv(series.Labels)))
                .GroupBy(static series => BoundOf(series.Labels), static series => series.Value)
                .OrderBy(static bucket => bucket.Key)
                .Select(static bucket => (bucket.Key, bucket.Sum())),
        ]);

    /// <summary>Estimates the 99th percentile since an earlier report. Returns null without requests.</summary>
    public double? LatencyMs(RequestReport? earlier)
    {
        double[] counts = [.. Buckets.Zip(earlier?.Buckets ?? [], static (now, then) => now.Count - then.Count)];
        if (counts is not [.., > 0 and var total] || counts.Length != Buckets.Count || counts.Min() < 0)
        {
            return null;
        }

        double rank = 0.99 * total;
        int i = Array.FindIndex(counts, count => count >= rank);
        (double from, double below) = i == 0 ? (0, 0) : (Buckets[i - 1].Seconds, counts[i - 1]);
        double width = double.IsFinite(Buckets[i].Seconds) ? Buckets[i].Seconds - from : 0;
        return 1000 * (from + (width * (rank - below) / (counts[i] - below)));
    }

    private static bool IsKv(string labels) =>
        MetricsPage.LabelOf(labels, "grpc_method") is "Range" or "Put" or "DeleteRange" or "Txn";

    private static double BoundOf(string labels) =>
        double.TryParse(MetricsPage.LabelOf(labels, "le"), CultureInfo.InvariantCulture, out double bound)
            ? bound
            : double.PositiveInfinity;
}
