using System.Text;
using Netcd.Primitives.GoText;

namespace Netcd.Telemetry.Metrics;

/// <summary>A family's text without its values. It stays valid until a series is added or removed.</summary>
internal sealed class FamilyText
{
    public FamilyText(MetricFamily family)
    {
        string help = family.Help.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);
        Header = Encoding.UTF8.GetBytes($"# HELP {family.Name} {help}\n# TYPE {family.Name} {family.Type}\n");
        IReadOnlyList<string> names = family.LabelNames;
        int[] order = [.. Enumerable.Range(0, names.Count).OrderBy(i => names[i], StringComparer.Ordinal)];
        Series =
        [
            .. family.Series().Select(series => (Labels: Labels(family, order, series.Key), series.Value))
                .OrderBy(static series => series.Labels, StringComparer.Ordinal)
                .Select(series => (LineStarts(family.Name, series.Labels, series.Value), series.Value)),
        ];
    }

    /// <summary>The HELP and TYPE lines.</summary>
    public byte[] Header { get; }

    /// <summary>Each series in the order of the page, with the start of each of its lines.</summary>
    public (byte[][] LineStarts, object Value)[] Series { get; }

    private static byte[][] LineStarts(string name, string labels, object value)
    {
        string[] starts = value switch
        {
            Histogram histogram =>
            [
                .. histogram.Bounds.ToArray().Select(GoFloat.ToStringG).Append("+Inf")
                    .Select(bound => $"{name}_bucket{With(labels, "le", bound)}"),
                $"{name}_sum{labels}", $"{name}_count{labels}",
            ],
            Func<SummaryFigures> => [$"{name}_sum", $"{name}_count"],
            _ => [name + labels],
        };
        return [.. starts.Select(static start => Encoding.UTF8.GetBytes(start + " "))];
    }

    private static string Labels(MetricFamily family, int[] order, string[] values)
    {
        if (values.Length == 0)
        {
            return "";
        }

        var text = new StringBuilder("{");
        foreach (int i in order)
        {
            text.Append(text.Length > 1 ? "," : "").Append(family.LabelNames[i]).Append("=\"")
                .Append(Escape(values[i])).Append('"');
        }

        return text.Append('}').ToString();
    }

    private static string With(string labels, string name, string value) =>
        labels.Length == 0 ? $"{{{name}=\"{value}\"}}" : $"{labels[..^1]},{name}=\"{value}\"}}";

    private static string Escape(string value) => value
        .Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);
}
