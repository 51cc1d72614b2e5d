using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

[Collection(nameof(SharedServer))]
public sealed class DoctorTests(SharedServer server)
{
    [ExtendedFact]
    public async Task Doctor_ends_with_the_last_events_unless_its_last_phase_is_interrupted()
    {
        string[] doctor = ["etcdctl", $"--endpoints={server.Process.ClientUrl}", "doctor"];
        var interrupted = new ToolRun { ShowsProgress = true, InterruptAt = "checking keys and clients" };
        var whole = new ToolRun();

        await Task.WhenAll(interrupted.RunAsync(doctor), whole.RunAsync(doctor));

        Assert.Equal((5, ""), (interrupted.ExitCode, interrupted.Output));
        Assert.Matches(@"\nEvents since .* UTC.*:\n(  .* UTC  .*\n){1,5}\z", whole.Output);
    }
}
