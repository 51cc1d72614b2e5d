using System.Diagnostics;

namespace Netcd.Interop.Tests.Failover;

/// <summary>
/// Runs a program that uses somebody else's client. It prints one line for each operation: "ok" or "FAILED", the
/// operation, its start in Unix milliseconds, and a detail. Disposal kills it.
/// </summary>
internal sealed class ClientProgram : IAsyncDisposable
{
    private static readonly string Scripts =
        Path.Join(RepositoryPaths.Root, "tests/Netcd.Interop.Tests/Failover/clients");

    private static readonly Lazy<string> GoProgram = new(BuildGoProgram);

    private readonly Process _process = new();

    private ClientProgram(OperationLog log, string program, params string[] arguments)
    {
        _process.StartInfo = new(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };

        // gRPC's C core and Node send even loopback connections to a proxy.
        foreach (string name in _process.StartInfo.Environment.Keys.ToArray())
        {
            if (name.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase))
            {
                _process.StartInfo.Environment.Remove(name);
            }
        }

        _process.OutputDataReceived += (_, line) =>
        {
            if (line.Data?.Split(' ', 4) is [var result, var name, var started, var detail])
            {
                var at = DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(started));
                log.Add(new(name, at, result == "ok", detail));
            }
        };
        _process.ErrorDataReceived += (_, line) => log.AddErrorLine(line.Data ?? "");
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Starts the program in <c>goclient</c>.</summary>
    public static ClientProgram Go(OperationLog log, IEnumerable<string> urls, params string[] flags) =>
        new(log, GoProgram.Value, [$"-endpoints={string.Join(',', urls)}", .. flags]);

    /// <summary>Starts a script in <c>clients</c>.</summary>
    public static ClientProgram Script(OperationLog log, string file, params string[] arguments) =>
        new(log, file.EndsWith(".py") ? "/usr/bin/python3" : "node", [Path.Join(Scripts, file), .. arguments]);

    public Task ExitAsync() => _process.WaitForExitAsync();

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await ExitAsync();
        _process.Dispose();
    }

    private static string BuildGoProgram()
    {
        const string Script = "cd \"$1\" && source scripts/test-tools.sh && "
            + "go_with_client build -o \"$2\" ./tests/Netcd.Interop.Tests/Failover/goclient";
        string program = Path.Join(AppContext.BaseDirectory, "goclient");
        CommandResult built = ProcessRunner.Run(
            "/bin/bash", ["-c", Script, "bash", RepositoryPaths.Root, program], TimeSpan.FromMinutes(8));
        Assert.True(built.ExitCode == 0, built.StderrText);
        return program;
    }
}
