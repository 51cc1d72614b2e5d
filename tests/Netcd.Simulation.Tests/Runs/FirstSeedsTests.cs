using Netcd.Simulation.Runs;
using Netcd.TestSupport;
using Xunit.Abstractions;

namespace Netcd.Simulation.Tests.Runs;

/// <summary>
/// The first seeds of all profiles, which give the same result wherever they run, so that a build fails only by what changed. Put the
/// seed of a failure that is mended into <see cref="KnownSeedsTests"/>.
/// </summary>
public sealed class FirstSeedsTests(ITestOutputHelper output)
{
    [Fact]
    public void Every_promise_holds_in_the_first_seeds() => Simulate("1..2", jobs: "2");

    // These run beside the native compiler or other tests, which get the second core.
    [ExtendedTheory]
    [InlineData("3..6")]
    [InlineData("7..10")]
    public void Every_promise_holds_in_the_next_seeds(string seeds) => Simulate(seeds, jobs: "1");

    private void Simulate(string seeds, string jobs)
    {
        var report = new StringWriter();
        int exitCode = CommandLine.Run(["--seeds", seeds, "--jobs", jobs], report);
        output.WriteLine(report.ToString());
        Assert.True(exitCode == 0, report.ToString());
    }
}
