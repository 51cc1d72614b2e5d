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

    /// <summary>Returns the errors of the report, one to a line.</summary>
    public static string Errors(string directory, params string[] flags) => string.Join(
        '\n',
        from finding in Run(directory, flags).GetProperty("findings").EnumerateArray()
        where finding.GetProperty("kind").GetString() == "error"
        select finding.GetProperty("text").GetString());
}
