using System.Text;
using static System.FormattableString;

namespace Netcd.Bench.Latency;

/// <summary>Draws the p99 against the offered load as an SVG chart with logarithmic axes.</summary>
internal static class LatencyChart
{
    private const int Left = 70;
    private const int Right = 860;
    private const int Top = 44;
    private const int Bottom = 364;

    private static readonly string[] Colors = ["#b9613b", "#3b73b9"];

    /// <summary>Returns a chart with a dot for each step, and a line through the medians of each server.</summary>
    public static string Of(IReadOnlyList<CapacitySearch> servers)
    {
        (int Rate, double P99)[] all = [.. servers.SelectMany(static server => server.Steps)];
        var x = new Axis(CapacitySearch.MinRate, all.Max(static step => step.Rate), Left, Right);
        var y = new Axis(1, Math.Max(100, all.Max(static step => step.P99)), Bottom, Top);
        var svg = new StringBuilder(Invariant($"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 900 410" font-family="sans-serif"
              font-size="12" role="img">
            <rect width="100%" height="100%" fill="white"/>
            <text x="12" y="24" font-size="15">p99 in milliseconds during a compaction (dashed line: the target)</text>
            <text x="{(Left + Right) / 2}" y="402" text-anchor="middle">Offered renewals per second</text>
            <path d="M{Left} {y.At(CapacitySearch.TargetMilliseconds)}H{Right}" stroke="black" stroke-dasharray="3"/>

            """));
        svg.AppendJoin("", x.Ticks.Select(rate => Invariant($"""
            <path d="M{x.At(rate)} {Top}V{Bottom}" stroke="#ddd"/>
            <text x="{x.At(rate)}" y="{Bottom + 16}" text-anchor="middle">{rate:N0}</text>

            """)));
        svg.AppendJoin("", y.Ticks.Select(p99 => Invariant($"""
            <path d="M{Left} {y.At(p99)}H{Right}" stroke="#ddd"/>
            <text x="{Left - 8}" y="{y.At(p99) + 4}" text-anchor="end">{p99:N0}</text>

            """)));
        foreach ((int index, CapacitySearch server) in servers.Index())
        {
            IEnumerable<string> medians = server.Steps.Order()
                .GroupBy(static step => step.Rate, static step => step.P99)
                .Select(rate => Invariant($"{x.At(rate.Key)},{y.At(Spread.Of(rate).Median)}"));
            IEnumerable<string> dots = server.Steps
                .Select(step => Invariant($"""<circle cx="{x.At(step.Rate)}" cy="{y.At(step.P99)}" r="3"/>"""));
            svg.AppendLine(Invariant($"""
                <g fill="{Colors[index]}">
                <text x="{Right - 130 + (70 * index)}" y="24" font-size="15">● {server.Name}</text>
                <polyline points="{string.Join(' ', medians)}" fill="none" stroke="{Colors[index]}" stroke-width="2"/>
                {string.Join('\n', dots)}
                </g>
                """));
        }

        return svg.AppendLine("</svg>").ToString();
    }

    private sealed class Axis(double lowest, double highest, int from, int to)
    {
        private const double Margin = 1.2;

        public IEnumerable<double> Ticks => Enumerable.Range(0, 20)
            .Select(step => lowest * Math.Pow(10, step / 2) * (step % 2 == 0 ? 1 : 3))
            .TakeWhile(value => value <= Margin * highest);

        public int At(double value) =>
            from + (int)((to - from) * Math.Log(Math.Max(1, value / lowest), Margin * highest / lowest));
    }
}
