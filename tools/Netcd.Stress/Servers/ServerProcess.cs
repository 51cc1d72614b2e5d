using System.Diagnostics;
using System.Runtime.InteropServices;
using Netcd.Processes;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Servers;

/// <summary>
/// A rewritten member or proxy on loopback. Unlike <see cref="EtcdProcess"/>, it has no timeouts of its own, and it
/// logs to a file, because it runs for a long time.
/// </summary>
internal sealed class ServerProcess : IDisposable
{
    private const int SigTerm = 15;

    private readonly Func<ServerProcess, IEnumerable<string>> _arguments;
    private Process? _process;

    public ServerProcess(string name, string scheme, Func<ServerProcess, IEnumerable<string>> arguments)
    {
        int[] ports = FreePorts.Take(2);
        (Name, _arguments) = (name, arguments);
        (ClientUrl, PeerUrl) = ($"{scheme}://127.0.0.1:{ports[0]}", $"{scheme}://127.0.0.1:{ports[1]}");
        Home = Directory.CreateDirectory(Path.Join(Board.Directory, "servers", name)).FullName;
    }

    public string Name { get; }

    public string ClientUrl { get; }

    public string PeerUrl { get; }

    /// <summary>The working directory, which has the log and all other files of this server.</summary>
    public string Home { get; }

    /// <summary>The exit status if the server has ended although it was not stopped.</summary>
    public int? UnexpectedExit => _process is { HasExited: true } ended ? ended.ExitCode : null;

    /// <summary>Whether the server was started, and has neither ended nor been stopped.</summary>
    public bool IsRunning => _process is { HasExited: false };

    public void Start()
    {
        Dispose();
        string[] command = ["dotnet", Path.Join(Board.Directory, "etcd.dll"), .. _arguments(this)];
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" >>log 2>&1", "sh", .. command])
        {
            WorkingDirectory = Home,

            // Pauses put the threads of the pool to sleep, and it would add more only slowly.
            Environment = { ["DOTNET_ThreadPool_ForceMinWorkerThreads"] = "8" },
        };
        _process = Process.Start(start);
    }

    /// <summary>Stops the server gracefully, and returns its exit status.</summary>
    public async Task<int> TerminateAsync(CancellationToken cancellation)
    {
        Process process = _process ?? throw new InvalidOperationException($"{Name} does not run.");
        _ = SendSignal(process.Id, SigTerm);
        await process.WaitForExitAsync(cancellation);
        int status = process.ExitCode;
        Dispose();
        return status;
    }

    /// <summary>Kills the server if it runs. It can be started again.</summary>
    public void Dispose()
    {
        using Process? process = Interlocked.Exchange(ref _process, null);
        process?.Kill();
        process?.WaitForExit();
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int SendSignal(int process, int signal);
}
