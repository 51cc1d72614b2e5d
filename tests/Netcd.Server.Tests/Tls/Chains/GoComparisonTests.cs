using System.Diagnostics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>
/// Compares netcd's verdict on generated chains with that of a current Go. NETCD_CHAINS sets their number, and
/// NETCD_CHAIN_FILE names a file that receives them with Go's verdicts.
/// </summary>
public sealed class GoComparisonTests
{
    [ExtendedFact]
    public void Verifier_accepts_exactly_the_chains_that_Go_accepts()
    {
        int count = int.Parse(Environment.GetEnvironmentVariable("NETCD_CHAINS") ?? "5000");
        using TextWriter record = Environment.GetEnvironmentVariable("NETCD_CHAIN_FILE") is { } path
            ? File.CreateText(path)
            : TextWriter.Null;
        using Process go = StartGo();
        using StreamWriter questions = go.StandardInput;
        var differences = new List<string>();
        int valid = 0;
        for (int seed = 0; seed < count; seed++)
        {
            (ChainCase chain, string variations) = Scenario.Generate(seed);
            string line = chain.ToLine();
            questions.WriteLine(line);
            string ours = chain.Verdict();
            string theirs = go.StandardOutput.ReadLine() ?? throw new IOException(go.StandardError.ReadToEnd());
            record.WriteLine($"{line} {theirs}");
            valid += theirs == ChainCase.Valid ? 1 : 0;
            if ((ours == ChainCase.Valid) != (theirs == ChainCase.Valid))
            {
                differences.Add($"Seed {seed} ({variations}). Go: {theirs}. netcd: {ours}");
            }
        }

        Assert.True(differences.Count == 0, $"{differences.Count} differ:\n{string.Join('\n', differences.Take(30))}");
        Assert.InRange(valid, count / 3, count - (count / 3));
    }

    private static Process StartGo()
    {
        string go = Environment.GetEnvironmentVariable("NETCD_GO")
            ?? throw new InvalidOperationException("Set NETCD_GO to a current Go, as scripts/test-extended.sh does.");
        return Process.Start(new ProcessStartInfo(go, ["run", "main.go"])
        {
            WorkingDirectory = Path.Join(ReferencePage.Root, "tools/certificates/verdicts"),
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,

            // Without modules, Go would apply the rules of version 1.20.
            Environment = { ["GO111MODULE"] = "on", ["GODEBUG"] = "", ["CGO_ENABLED"] = "0", ["GOROOT"] = "" },
        })!;
    }
}
