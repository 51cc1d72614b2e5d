namespace Netcd.Bench.Limits;

/// <summary>The Markdown table of <see cref="LimitsRun"/>.</summary>
internal sealed class LimitsTable
{
    private readonly TextWriter _output;

    public LimitsTable(TextWriter output)
    {
        _output = output;
        output.WriteLine("| | netcd | compared with | ratio | target |\n|---|---:|---:|---:|---|");
    }

    /// <summary>A figure, and the most that it should be.</summary>
    public void Add(string name, double value, double? most = null) => _output.WriteLine($"| {name} | {Text(value)} | | | {Verdict(value, most)} |");

    /// <summary>A result that is not a figure.</summary>
    public void Add(string name, string result) => _output.WriteLine($"| {name} | {result} | | | |");

    /// <summary>A figure beside another one, and the most that their ratio should be.</summary>
    public void Compare(string name, double value, double other, double? most = null) =>
        _output.WriteLine($"| {name} | {Text(value)} | {Text(other)} | {value / other:0.00} | {Verdict(value / other, most)} |");

    private static string Text(double value) => value < 1 ? $"{value:0.000}" : value < 100 ? $"{value:0.0}" : $"{value:N0}";

    private static string Verdict(double value, double? most) => most is null ? "" : $"≤ {most}: {(value <= most ? "met" : "**missed**")}";
}
