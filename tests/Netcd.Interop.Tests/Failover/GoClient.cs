using System.Diagnostics;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Runs the program in <c>goclient</c>, which uses etcd's Go client. Disposal kills it.</summary>
internal sealed class GoClient : IAsyncDisposable
{
    /// <summary>The operations that the program repeats.</summary>
    public static readonly string[] Operations = ["put", "read", "renewal", "watch", "new-watch"];

    private static readonly Lazy<string> Program = new(Build);

    private readonly Process _process = new();

    public GoClient(IEnumerable<string> endpoints, string password, OperationLog log, params string[] flags)
    {
        _process.StartInfo =
            new(Program.Value, [$"-endpoints={string.Join(',', endpoints)}", $"-password={password}", .. flags])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };
        _process.OutputDataReceived += (_, line) =>
        {
            if (line.Data?.Split(' ', 4) is [var result, var name, var started, var detail])
            {
                var at = DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(started));
                log.Add(new(name, at, result == "ok", detail));
            }
        };
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public Task ExitAsync() => _process.WaitForExitAsync();

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await ExitAsync();
        _process.Dispose();
    }

    private static string Build()
    {
        const string Script = "cd \"$1\" && source scripts/test-tools.sh && "
            + "debian_go build -o \"$2\" ./tests/Netcd.Interop.Tests/Failover/goclient";
        string program = Path.Join(AppContext.BaseDirectory, "goclient");
        CommandResult built = ProcessRunner.Run(
            "/bin/bash", ["-c", Script, "bash", RepositoryPaths.Root, program], TimeSpan.FromMinutes(8));
        Assert.True(built.ExitCode == 0, built.StderrText);
        return program;
    }
}
