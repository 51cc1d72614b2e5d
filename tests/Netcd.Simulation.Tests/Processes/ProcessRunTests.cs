using Netcd.Processes;
using Netcd.Simulation.Processes;
using Netcd.Simulation.Runs;
using Netcd.TestSupport;

namespace Netcd.Simulation.Tests.Processes;

/// <summary>One short run with real processes; <c>--target processes</c> runs many.</summary>
public sealed class ProcessRunTests
{
    [ExtendedFact]
    public void Every_promise_holds_while_real_members_are_killed()
    {
        var options = new RunOptions(ProcessProfiles.Find("kill")!, 2) { Length = TimeSpan.FromSeconds(4) };
        var run = new ProcessRun(options, new Toolset("netcd", NetcdServer.Path, "", null));

        RemoteResult result = run.Run();

        Assert.True(result.Violations.Count == 0, string.Join('\n', result.Violations));
        Assert.NotEmpty(result.Faults);
        Assert.True(result.Operations > 20, $"only {result.Operations} requests were answered");
    }
}
