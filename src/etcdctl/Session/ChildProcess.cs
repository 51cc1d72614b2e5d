using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Startup;

namespace Netcd.Etcdctl.Session;

/// <summary>Runs commands with the output of this process and without input.</summary>
internal static class ChildProcess
{
    private const int FirstSignal = 128;
    private const int LastSignal = FirstSignal + 64;

    /// <summary>Runs a command to its end.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="variables">Environment variables besides those of this process.</param>
    public static ChildResult Run(IReadOnlyList<string> command, IReadOnlyDictionary<string, string> variables)
    {
        using Process? process = Start(command, variables, out string problem);
        process?.WaitForExit();
        return process is null ? new ChildResult(null, problem) : Describe(process.ExitCode);
    }

    /// <summary>Starts a command. If that fails, it returns null and the problem in Go's words.</summary>
    public static Process? Start(
        IReadOnlyList<string> command, IReadOnlyDictionary<string, string> variables, out string problem)
    {
        ArgumentBytes.RequireText(command);
        if (ProgramPath.Find(command[0], out problem) is not { } program)
        {
            return null;
        }

        var start = new ProcessStartInfo(program, command.Skip(1)) { RedirectStandardInput = true, UseShellExecute = false };
        foreach ((string name, string value) in variables)
        {
            start.Environment[name] = value;
        }

        try
        {
            Process process = InheritedState.StartChild(start) ?? throw new Win32Exception();
            process.StandardInput.Close();
            return process;
        }
        catch (Win32Exception e)
        {
            problem = $"fork/exec {command[0]}: {Marshal.GetPInvokeErrorMessage(e.NativeErrorCode).ToLowerInvariant()}";
            return null;
        }
    }

    /// <summary>Returns the result for an exit status.</summary>
    public static ChildResult Describe(int code) => code switch
    {
        0 => new ChildResult(0, ""),
        > FirstSignal and <= LastSignal => new ChildResult(code, $"signal: {code - FirstSignal}"),
        _ => new ChildResult(code, $"exit status {code}"),
    };
}
