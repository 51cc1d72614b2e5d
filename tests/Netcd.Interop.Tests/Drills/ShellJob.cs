using System.Diagnostics;

namespace Netcd.Interop.Tests.Drills;

/// <summary>A command line that runs in a shell with netcd's programs on its path. Disposal kills it.</summary>
internal sealed class ShellJob : IAsyncDisposable
{
    private readonly Process _process = new();
    private readonly ServerLog _output = new();

    public ShellJob(string directory, string command)
    {
        string[] programs = [NetcdServer.Path, NetcdServer.Tools.Etcdctl, NetcdServer.Tools.Etcdutl!];
        _process.StartInfo = new ProcessStartInfo("/bin/bash", ["-c", "exec 2>&1 </dev/null\n" + command])
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
        };
        _process.StartInfo.Environment["PATH"] = string.Join(
            ':', [.. programs.Select(Path.GetFullPath).Select(Path.GetDirectoryName), "/usr/bin:/bin"]);
        _process.OutputDataReceived += (_, line) => _output.Add(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
    }

    public string Text => string.Join('\n', _output.Lines);

    /// <summary>Waits for the first line that contains a text.</summary>
    public Task<string> LineAsync(string text) => _output.LineAsync(text).WaitAsync(DrillCluster.Timeout);

    public async Task<int> ExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(DrillCluster.Timeout);
        return _process.ExitCode;
    }

    public Task KillAsync()
    {
        _process.Kill(entireProcessTree: true);
        return ExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }
}
