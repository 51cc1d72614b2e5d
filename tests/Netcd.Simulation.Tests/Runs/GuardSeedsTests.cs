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
}
