using System.Security;
using System.Text;
using static System.FormattableString;

namespace Netcd.Bench.Reporting;

/// <summary>Draws the CPU efficiency of netcd relative to etcd as an SVG bar chart.</summary>
internal static class Chart
{
    private const int Width = 900;
    private const int LabelWidth = 490;
    private const int BarsWidth = 350;
    private const int Top = 44;
    private const int RowHeight = 22;

    /// <summary>Returns the chart of the load rows that have been measured.</summary>
    public static string Of(IEnumerable<Row> rows, Figures figures)
    {
        List<(string Name, double Factor)> bars = [];
        foreach (Row row in rows.Where(static row => row.Section == Section.Load || row.Section == Section.Kubernetes))
        {
            if (figures.Of(row.Name, Metric.Cpu) is var (etcd, netcd) && netcd.Median > 0)
            {
                bars.Add((row.Name, etcd.Median / netcd.Median));
            }
        }

        double scale = BarsWidth / bars.Select(static bar => bar.Factor).Append(1).Max();
        int height = Top + (bars.Count * RowHeight) + 10;
        var svg = new StringBuilder(Invariant($"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {Width} {height}" font-family="sans-serif" role="img">
            <rect width="100%" height="100%" fill="white"/>
            <text x="12" y="24" font-size="15">Operations per CPU second, relative to etcd (dashed line)</text>
            <g font-size="12">

            """));
        foreach ((int index, (string name, double factor)) in bars.Index())
        {
            (int y, double length) = (Top + (index * RowHeight), factor * scale);
            svg.AppendLine(Invariant($"""
                <text x="{LabelWidth - 8}" y="{y + 12}" text-anchor="end">{SecurityElement.Escape(name)}</text>
                <rect x="{LabelWidth}" y="{y}" width="{length:0.#}" height="16" fill="#3b73b9"/>
                <text x="{LabelWidth + length + 6:0.#}" y="{y + 12}">{factor:0.0} ×</text>
                """));
        }

        return svg.AppendLine(Invariant($"""
            </g>
            <path d="M{LabelWidth + scale:0.#} {Top - 6}V{height - 8}" stroke="black" stroke-dasharray="3"/>
            </svg>
            """)).ToString();
    }
}
