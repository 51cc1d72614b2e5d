using Netcd.TestSupport;

namespace Netcd.Bench.Servers;

/// <summary>Simulates a slower disk by delaying a server's syncs with strace.</summary>
internal static class SlowSyncs
{
    /// <summary>Writes a script that can be started in place of the program, and returns its path.</summary>
    /// <exception cref="InvalidOperationException">strace is not installed.</exception>
    public static string Wrap(string program, int delayMilliseconds, TempFolder directory)
    {
        if (!OperatingSystem.IsLinux() || !Generator.IsInstalled("strace"))
        {
            throw new InvalidOperationException("strace is missing: apt-get install strace");
        }

        // With -D, the server keeps the ID of the process that was started, and strace exits when the server does.
        // Measurements and signals therefore reach the server itself.
        // strace stops a new thread at every system call until the thread has made a traced one. The last two traced
        // calls are made by each new thread of glibc or Go, so that threads which never sync are not slowed down.
        string script = directory["slow-syncs"];
        File.WriteAllText(script, $"""
            #!/bin/sh
            exec strace -D -f -qq --seccomp-bpf -o/dev/null -etrace=fsync,fdatasync,set_robust_list,sigaltstack \
              -einject=fsync,fdatasync:delay_exit={delayMilliseconds * 1000} \
              '{program.Replace("'", @"'\''", StringComparison.Ordinal)}' "$@"

            """);
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return script;
    }
}
