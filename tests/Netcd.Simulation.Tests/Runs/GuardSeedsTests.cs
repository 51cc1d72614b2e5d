using Netcd.Simulation.Runs;
using Netcd.Simulation.Stories;

namespace Netcd.Simulation.Tests.Runs;

public sealed class GuardSeedsTests
{
    [Fact]
    public void Every_start_guard_objects_to_its_slip()
    {
        var report = new StringWriter();
        int status = CommandLine.Run(["--profile", "guards", "--seeds", $"1..{Slips.Guards.Length}"], report);

        Assert.True(status == 0, report.ToString());
    }

    [Fact]
    public void No_guard_objects_to_an_operator_who_makes_no_mistake()
    {
        var report = new StringWriter();

        Assert.True(CommandLine.Run(["--profile", "operator", "--seeds", "1..20"], report) == 0, report.ToString());
    }
}
