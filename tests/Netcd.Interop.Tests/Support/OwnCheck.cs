using System.Text.Json;

namespace Netcd.Interop.Tests.Support;

/// <summary>Runs <c>etcd check</c>.</summary>
internal static class OwnCheck
{
    /// <summary>Returns the report, whose verdict must agree with the exit status.</summary>
    public static JsonElement Run(string directory, params string[] flags)
    {
        CommandResult result = ProcessRunner.Run(
            NetcdServer.Path, ["check", "-w", "json", "--data-dir", directory, .. flags], Ctl.Timeout);
        JsonElement report = JsonDocument.Parse(result.StdoutText).RootElement;
        Assert.Equal(report.GetProperty("ok").GetBoolean() ? 0 : 1, result.ExitCode);
        return report;
    }
}
