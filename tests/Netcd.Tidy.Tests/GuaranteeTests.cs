using System.Text.RegularExpressions;

namespace Netcd.Tidy.Tests;

/// <summary>Keeps the list of checks for the guarantees true.</summary>
public sealed partial class GuaranteeTests
{
    private static readonly string Checks = Read("tests/guarantee-checks.md");

    [Fact]
    public void Every_listed_test_exists()
    {
        ILookup<string, string> files = Product.Sources("tests").ToLookup(Path.GetFileNameWithoutExtension)!;

        Assert.NotEmpty(TestName().Matches(Checks));
        Assert.All(TestName().Matches(Checks), name => Assert.Contains(
            files[name.Groups[1].Value], path => File.ReadAllText(path).Contains($" {name.Groups[2]}(")));
    }

    [Fact]
    public void Every_listed_simulator_check_exists()
    {
        string simulator = string.Concat(Product.Sources("tools/Netcd.Simulation").Select(File.ReadAllText));
        string[] reported = [.. Report().Matches(simulator).Select(static report => report.Value)];

        Assert.NotEmpty(CheckName().Matches(Checks));
        Assert.All(CheckName().Matches(Checks), name => Assert.True(
            reported.Any(report => report.Contains($"\"{name.Groups[1]}\"")), $"The simulator lacks {name}."));
    }

    [Fact]
    public void Every_section_of_the_guarantees_lists_checks_for_each_promise()
    {
        IEnumerable<string> sections = Heading().Matches(Read("docs/concepts/guarantees.md"))
            .Select(static heading => heading.Value).Except(["## Limits in mixed clusters"]);
        IEnumerable<string> promises =
            Checks.Split('\n').Where(static row => row.StartsWith("| ") && !row.StartsWith("| Promise"));

        Assert.Equal(sections, Heading().Matches(Checks).Select(static heading => heading.Value));
        Assert.All(promises, static row => Assert.True(TestName().IsMatch(row) || CheckName().IsMatch(row), row));
    }

    private static string Read(string page) => File.ReadAllText(Path.Join(Product.Root, page));

    [GeneratedRegex(@"`(\w+Tests)\.(\w+)`")]
    private static partial Regex TestName();

    [GeneratedRegex(@"`\[([a-z ]+)\]`")]
    private static partial Regex CheckName();

    /// <summary>The start of a call that reports a violation, up to the end of the line that names the check.</summary>
    [GeneratedRegex(@"\bAdd\(\s*.*")]
    private static partial Regex Report();

    [GeneratedRegex(@"^## [\w ]+", RegexOptions.Multiline)]
    private static partial Regex Heading();
}
