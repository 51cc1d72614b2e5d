using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Starting;

/// <summary>A program whose parent has prepared its limits, descriptors or signals.</summary>
internal sealed class InheritingProcess : IDisposable
{
    /// <summary>Runs its arguments as a background job of a terminal, as after Ctrl-Z and <c>bg</c>.</summary>
    private const string BackgroundJob = """
        import fcntl, os, sys, termios
        os.setsid()
        keyboard, terminal = os.openpty()
        fcntl.ioctl(terminal, termios.TIOCSCTTY, 0)
        if (child := os.fork()) == 0:
            os.setpgid(0, 0)
            os.dup2(terminal, 0)
            with open(os.environ["PID_FILE"], "w") as file: file.write(str(os.getpid()))
            os.execv(sys.argv[1], sys.argv[1:])
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
        sys.exit(status if status >= 0 else 128 - status)
        """;

    private readonly TempFolder _files = new();
    private readonly Process _process;

    /// <param name="parent">A line of bash that ends by running <c>"$@"</c>.</param>
    /// <param name="command">The program and its arguments.</param>
    public InheritingProcess(string parent, params string[] command)
    {
        string script = $"echo $$ >\"$PID_FILE\"; exec >'{_files["output"]}' 2>&1 </dev/null; {parent}";
        _process = Process.Start(new ProcessStartInfo("bash", ["-c", script, "parent", .. command])
        {
            Environment = { ["PID_FILE"] = _files["pid"], ["BACKGROUND_JOB"] = BackgroundJob },
        })!;
    }

    public int Id => int.Parse(File.ReadAllText(_files["pid"]), CultureInfo.InvariantCulture);

    public string Output => File.ReadAllText(_files["output"]);

    public void Signal(int number) => Assert.Equal(0, Kill(Id, number));

    public async Task<int> ExitAsync()
    {
        await Task.WhenAny(_process.WaitForExitAsync(), Task.Delay(ProcessCluster.Patience));
        Assert.True(_process.HasExited, $"{string.Join(' ', _process.StartInfo.ArgumentList)} hangs:\n{Output}");
        return _process.ExitCode;
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
        _files.Dispose();
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, int number);
}
