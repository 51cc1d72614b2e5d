using System.Globalization;
using System.Text;

namespace Netcd.Bench;

/// <summary>Writes the tables of bench/results.md, followed by the targets and the spread over the rounds.</summary>
internal sealed class Report(BenchOptions options, Machine machine, IReadOnlyList<Row> rows, Figures figures)
{
    private const string Met = "met";
    private const string NotMeasured = "not measured";
    private readonly List<string> _failures = [];
    private readonly HashSet<Row> _failedRows = [];

    /// <summary>Notes a measurement that failed.</summary>
    public void AddFailure(string failure) => _failures.Add(failure);

    /// <summary>Marks a row whose medians may lack a round.</summary>
    public void MarkFailed(Row row) => _failedRows.Add(row);

    /// <summary>Whether everything could be measured.</summary>
    public bool IsWhole => _failures.Count == 0;

    public override string ToString()
    {
        var text = new StringBuilder();
        text.AppendLine("# Benchmark results").AppendLine();
        text.AppendLine(machine.Describe(options)).AppendLine();
        text.AppendLine("Each cell shows the medians as etcd → netcd, followed by the **ratio netcd / etcd**.");
        text.AppendLine();
        foreach (Section section in Section.All)
        {
            WriteSection(text, section);
        }

        WriteTargets(text);
        WriteSpread(text);
        if (!IsWhole)
        {
            text.AppendLine("## Failed").AppendLine();
            _failures.ForEach(failure => text.AppendLine($"- {failure}"));
        }

        return text.ToString();
    }

    /// <summary>One line about a row, for progress.</summary>
    public string Line(Row row) => $"{row.Name}: {string.Join("; ", row.Section.Columns.Select(m => Cell(row, m) is { } cell ? $"{m.Heading} {cell}" : null).OfType<string>())}; {Verdict(row)}";

    private void WriteSection(StringBuilder text, Section section)
    {
        Row[] measured = [.. rows.Where(r => r.Section == section && section.Columns.Any(m => Values(r, m) is not null))];
        if (measured.Length == 0)
        {
            return;
        }

        Metric[] columns = [.. section.Columns.Where(m => measured.Any(r => Values(r, m) is not null))];
        text.AppendLine($"## {section.Title}").AppendLine();
        text.AppendLine($"| {section.RowHeading} | {string.Join(" | ", columns.Select(static m => m.Heading))} |");
        text.AppendLine($"|---|{string.Concat(columns.Select(static _ => "---:|"))}");
        foreach (Row row in measured)
        {
            string name = _failedRows.Contains(row) ? $"{row.Name} (**a round failed**)" : row.Name;
            text.AppendLine($"| {name} | {string.Join(" | ", columns.Select(m => Cell(row, m) ?? "–"))} |");
        }

        text.AppendLine();
        if (section == Section.Ordinary)
        {
            double[] ratios = [.. measured.Select(row => Ratio(row, Metric.PerSecond))];
            text.AppendLine(
                $"The geometric mean of the {ratios.Length} throughput ratios is "
                + $"**{Math.Exp(ratios.Average(Math.Log)):0.00}**, and the lowest is {ratios.Min():0.00}.");
            text.AppendLine();
        }
        else if (section == Section.Interfaces && measured.Any(static row => !row.IsNetcdOnly))
        {
            double[] ratios = [.. measured.Where(static r => !r.IsNetcdOnly).Select(r => Ratio(r, Metric.WorkCpu))];
            text.AppendLine(
                $"Of the {ratios.Length} CPU ratios, {ratios.Count(static ratio => ratio <= 0.5)} are at most 0.5 and "
                + $"{ratios.Count(static ratio => ratio > 1)} are above 1. "
                + $"Their geometric mean is **{Math.Exp(ratios.Average(Math.Log)):0.00}**.");
            text.AppendLine();
        }
    }

    private void WriteTargets(StringBuilder text)
    {
        Row[] judged = [.. rows.Where(r => r.Targets.Count > 0 && Verdict(r) != NotMeasured)];
        text.AppendLine("## Targets").AppendLine();
        text.AppendLine($"{judged.Count(r => Verdict(r) == Met)} of {judged.Length} rows meet all their targets.");
        text.AppendLine("A target with × is a ratio netcd / etcd of the medians.").AppendLine();
        text.AppendLine("| Row | Targets | Result |").AppendLine("|---|---|---|");
        foreach (Row row in judged)
        {
            text.AppendLine($"| {row.Name} | {string.Join("; ", row.Targets)} | {Verdict(row)} |");
        }

        text.AppendLine();
    }

    private void WriteSpread(StringBuilder text)
    {
        text.AppendLine("## Spread").AppendLine();
        text.AppendLine("Median (lowest … highest) over the rounds; ratios are those of each round.").AppendLine();
        text.AppendLine("| | figure | rounds | real etcd | netcd | ratio |");
        text.AppendLine("|---|---|---|---|---|---|");
        foreach (Row row in rows)
        {
            foreach (Metric metric in row.Section.Columns.Where(static metric => !metric.IsNetcdOnly))
            {
                if (figures.Of(row.Name, metric) is var (real, netcd))
                {
                    text.AppendLine($"| {row.Name} | {metric.Heading} | {netcd.Rounds} | {real.Text(metric.Format)} | {netcd.Text(metric.Format)} | {netcd.Over(real).Text("0.00")} |");
                }
            }
        }

        text.AppendLine();
    }

    private string? Cell(Row row, Metric metric)
    {
        if (Values(row, metric) is not var (real, netcd))
        {
            return null;
        }

        return metric.IsNetcdOnly || row.IsNetcdOnly
            ? Text(netcd)
            : $"{Text(real)} → {Text(netcd)} (**{Ratio(row, metric):0.00}**)";

        string Text(Spread values) => values.Median.ToString(metric.Format, CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the values of both servers. A row without etcd has netcd's values on both sides.</summary>
    private (Spread Real, Spread Netcd)? Values(Row row, Metric metric) =>
        row.IsNetcdOnly && figures.Of(row.Name, metric, Contestant.Netcd) is { } own
            ? (own, own)
            : figures.Of(row.Name, metric);

    private double Ratio(Row row, Metric metric) =>
        figures.Of(row.Name, metric) is var (real, netcd) ? netcd.Median / real.Median : double.NaN;

    /// <summary>"met", or the targets that were missed; nothing when there are none.</summary>
    private string Verdict(Row row)
    {
        if (_failedRows.Contains(row))
        {
            return "failed";
        }

        if (row.Targets.Any(target => Values(row, target.Metric) is null))
        {
            return NotMeasured;
        }

        string[] missed = [.. row.Targets.Where(t => !IsMet(row, t)).Select(static t => t.Metric.Name)];
        return row.Targets.Count == 0 ? "" : missed.Length == 0 ? Met : $"missed: {string.Join(", ", missed)}";
    }

    private bool IsMet(Row row, Target target) =>
        (Values(row, target.Metric) is var (_, netcd)
            && target.IsMet(target.IsAbsolute ? netcd.Median : Ratio(row, target.Metric)))
        || (target.Alternative is { } alternative && IsMet(row, alternative));
}
