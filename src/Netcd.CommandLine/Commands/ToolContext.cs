using System.Security.Cryptography;
using System.Text;
using Netcd.CommandLine.Output;
using Netcd.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.CommandLine.Commands;

/// <summary>What one run of a tool needs from outside.</summary>
internal class ToolContext : ILogSink
{
    private const string ClearLine = "\r\e[K";

    private readonly Lock _errorGate = new();
    private bool _endsInProgress;

    /// <summary>Standard output.</summary>
    public required TextOutput Out { get; init; }

    /// <summary>Standard error.</summary>
    public required TextOutput Error { get; init; }

    /// <summary>Whether a person reads standard error as it comes.</summary>
    public bool IsWatched { get; init; }

    /// <summary>Environment variables.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>Requests to end from the keyboard or the system.</summary>
    public required IInterrupts Interrupts { get; init; }

    /// <summary>Time.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>
    /// Takes log lines about work on files. They go to standard error in etcd's words and layout, because scripts wait for them.
    /// </summary>
    public ILog Log => field ??= new ZapJsonLog(this, new LogLevelSwitch(LogLevel.Info), Clock, isConsole: true);

    /// <summary>The same as lines of JSON, as etcd's client library writes them.</summary>
    /// <param name="level">The least level that is written. A person gets nothing by the usual one but errors: answers and messages say the rest.</param>
    public ILog LogOf(LogLevel level) => new ZapJsonLog(this, new LogLevelSwitch(IsWatched && level == LogLevel.Info ? LogLevel.Error : level), Clock);

    /// <summary>Writes lines to standard error at once. Thread-safe.</summary>
    /// <remarks>They can contain the names of members or keys, so control characters are escaped.</remarks>
    public void Warn(string line) => WriteError(Encoding.UTF8.GetBytes(string.Concat(line.Split('\n').Select(
        static each => string.Join('\t', each.Split('\t').Select(TerminalText.Printable)) + "\n"))));

    /// <summary>Writes a text to standard error at once. Standard output goes first, so that both are in order on a terminal.</summary>
    public void Complain(string text)
    {
        Out.Flush();
        WriteError(Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Shows a line on standard error, a terminal, that the next text there replaces; empty: takes it away. Thread-safe.</summary>
    public void ShowProgress(string line)
    {
        lock (_errorGate)
        {
            if (line.Length > 0 || _endsInProgress)
            {
                Error.Write(ClearLine + line);
                Error.Flush();
            }

            _endsInProgress = line.Length > 0;
        }
    }

    /// <inheritdoc/>
    bool ILogSink.Write(ReadOnlySpan<byte> line)
    {
        try
        {
            WriteError(line);
            return true;
        }
        catch (OutputException)
        {
            return false;
        }
    }

    /// <summary>Runs a tool up to its last line of output.</summary>
    /// <param name="tool">Gives the exit code.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(Func<Task<int>> tool)
    {
        try
        {
            int code = await tool();
            Out.Flush();
            return code;
        }
        catch (OutputException e) when (e.IsBrokenPipe)
        {
            return ExitCode.BrokenPipe;
        }
        catch (OutputException e)
        {
            Warn($"Error: {e.Message}");
            return ExitCode.IO;
        }
        catch (Exception e) when (e.GetBaseException() is CryptographicException && OpenSslFault.Message is { } fault)
        {
            Warn($"Error: {fault}");
            return ExitCode.Error;
        }
    }

    private void WriteError(ReadOnlySpan<byte> text)
    {
        lock (_errorGate)
        {
            Error.Write(_endsInProgress ? ClearLine : "");
            _endsInProgress = false;
            Error.Write(text);
            Error.Flush();
        }
    }
}
