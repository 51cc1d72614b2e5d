using System.Buffers;
using System.Text;
using Netcd.Primitives.GoText;

namespace Netcd.Telemetry.Metrics;

/// <summary>The metrics page in Prometheus' text format 0.0.4, as Go's client library writes it: names, labels and series in ascending order, Go's numbers.</summary>
internal static class PrometheusText
{
    /// <summary>Media type of the page.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>Writes every family that has a series. Values that change meanwhile are read one by one.</summary>
    /// <param name="registry">The families.</param>
    /// <param name="output">Gets the text.</param>
    /// <param name="names">Which families; null: all.</param>
    public static void Write(MetricRegistry registry, IBufferWriter<byte> output, IReadOnlyList<string>? names = null)
    {
        foreach (MetricFamily family in registry.Families.Where(family => names?.Contains(family.Name) != false))
        {
            WriteFamily(family, output);
        }
    }

    private static void WriteFamily(MetricFamily family, IBufferWriter<byte> output)
    {
        FamilyText text = family.Text;
        output.Write(text.Series.Length > 0 ? text.Header : []);
        foreach ((byte[][] starts, object value) in text.Series)
        {
            switch (value)
            {
                case Counter counter:
                    WriteSample(output, starts[0], counter.Value);
                    break;
                case Gauge gauge:
                    WriteSample(output, starts[0], gauge.Value);
                    break;
                case Func<double> read:
                    WriteSample(output, starts[0], read());
                    break;
                case Histogram histogram:
                    WriteHistogram(starts, histogram, output);
                    break;
                case Func<SummaryFigures> read:
                    WriteSummary(family.Name, starts, read(), output);
                    break;
            }
        }
    }

    private static void WriteHistogram(byte[][] starts, Histogram histogram, IBufferWriter<byte> output)
    {
        long total = 0;
        for (int i = 0; i <= histogram.Bounds.Length; i++)
        {
            total += histogram.CountIn(i);
            WriteSample(output, starts[i], total);
        }

        WriteSample(output, starts[^2], histogram.Sum);
        WriteSample(output, starts[^1], total);
    }

    private static void WriteSummary(string name, byte[][] starts, SummaryFigures figures, IBufferWriter<byte> output)
    {
        foreach ((double quantile, double value) in figures.Quantiles)
        {
            WriteSample(output, Encoding.UTF8.GetBytes($"{name}{{quantile=\"{GoFloat.ToStringG(quantile)}\"}} "), value);
        }

        WriteSample(output, starts[0], figures.Sum);
        WriteSample(output, starts[1], figures.Count);
    }

    private static void WriteSample(IBufferWriter<byte> output, byte[] start, double value)
    {
        Span<byte> line = output.GetSpan(start.Length + GoFloat.MaxUtf8LengthG + 1);
        start.CopyTo(line);
        int length = start.Length + GoFloat.FormatG(value, line[start.Length..]);
        line[length] = (byte)'\n';
        output.Advance(length + 1);
    }
}
