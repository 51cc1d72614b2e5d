using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace Netcd.Etcdctl.Session;

/// <summary>
/// An idle shell beside a job, which does two things that this process cannot. It kills the job if this process is
/// killed. It also records its own signals, which shows whether a signal went to this process alone or to the job too.
/// </summary>
internal sealed class Sentinel : IDisposable
{
    private const string Shell = "/bin/sh";

    // An empty line asks for the signals so far, and "pID" names the job's first process. The input ends only if this
    // process dies. The job's other processes are found by their parents, and by the variable $1 if they are orphans.
    private const string Script = """
        seen= found=
        for n in 1 2 3 15; do trap "seen=\"\$seen $n\" woken=1" $n; done
        trap '' USR1 USR2 PIPE ALRM TSTP
        while woken=; do
          if read -r line; then
            case $line in p*) found=${line#p} ;; *) told=$seen seen=; echo "$told" ;; esac
          elif [ -z "$woken" ]; then break; fi
        done
        trap '' 1 2 3 15
        exec >/dev/null 2>&1
        PATH=/usr/bin:/bin:$PATH
        for round in 1 2 3 4 5; do
          for file in $(grep -lsF "$1" /proc/[0-9]*/environ); do id=${file#/proc/}; found="$found ${id%/*}"; done
          [ -n "$found" ] || exit
          before=
          while [ "$before" != "$found" ]; do
            before=$found
            for file in /proc/[0-9]*/stat; do
              read -r stat <"$file" || continue
              id=${stat%% *} parent=${stat##*) ? }
              case " $found " in *" $id "*) ;; *" ${parent%% *} "*) found="$found $id" ;; esac
            done
          done
          kill -9 $found
          found=
        done
        """;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(1);

    private readonly Process _shell;
    private readonly HashSet<string> _signals = [];
    private Task<string?>? _response;

    private Sentinel(Process shell) => _shell = shell;

    /// <summary>Starts a sentinel, or returns null if the system lacks the programs for it.</summary>
    /// <param name="mark">An entry of the environment that only the job has.</param>
    /// <param name="leavesGroup">Whether the sentinel runs outside this process group.</param>
    public static Sentinel? Start(string mark, bool leavesGroup)
    {
        string? program = leavesGroup ? Array.Find(["/usr/bin/setsid", "/bin/setsid"], File.Exists) : Shell;
        if (OperatingSystem.IsWindows() || program is null || !File.Exists(Shell))
        {
            return null;
        }

        // The script is passed in the environment to keep it out of process lists.
        string[] arguments = ["-c", "eval \"$SCRIPT\"", "sentinel", mark];
        try
        {
            return new(Process.Start(new ProcessStartInfo(program, leavesGroup ? [Shell, .. arguments] : arguments)
            {
                Environment = { ["SCRIPT"] = Script.ReplaceLineEndings("\n") },
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!);
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    /// <summary>Names the job's first process, or none once it has exited and its ID may be reused.</summary>
    public void Guard(int? process) => Send($"p{process}");

    /// <summary>Fetches the signals that the shell has received, which also waits until it is ready.</summary>
    public async Task RefreshAsync()
    {
        if (_response is null)
        {
            Send("");
            _response = _shell.StandardOutput.ReadLineAsync();
        }

        await ((Task)_response).WaitAsync(ResponseTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_response.IsCompletedSuccessfully)
        {
            _signals.UnionWith((await _response ?? "").Split(' '));
            _response = null;
        }
    }

    /// <summary>Returns whether the shell has received a signal, and forgets it.</summary>
    public bool Take(int signal) => _signals.Remove(signal.ToString(CultureInfo.InvariantCulture));

    /// <summary>Ends the shell and leaves the job alone.</summary>
    public void Dispose()
    {
        _shell.Kill();
        _shell.WaitForExit();
        _shell.Dispose();
    }

    private void Send(string line)
    {
        try
        {
            _shell.StandardInput.WriteLine(line);
        }
        catch (IOException)
        {
            // The shell was killed. It reports no signals from now on, so they are all forwarded.
        }
    }
}
