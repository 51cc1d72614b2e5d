using System.Diagnostics;
using Netcd.Etcdctl.Session;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>The command of a lock, including its child processes, does not outlive the lock.</summary>
[Collection(nameof(SharedServer))]
public sealed class LockCommandTests(SharedServer server)
{
    // The outer shell does not pass signals on. The inner one records whether the lock is held when it is stopped.
    private const string Job = """
        sh -c 'trap "$2" TERM; echo $ETCD_LOCK_KEY >"$1/key.new"; mv "$1/key.new" "$1/key"
               for i in $(seq 600); do sleep 0.1; done' sh "$@"; true
        """;

    [LinuxFact]
    public async Task A_lost_lock_stops_the_command_and_fails()
    {
        using var directory = new TempFolder();
        Task<ToolRun> holder =
            RunAsync("lock", "lost", "--", "sh", "-c", Job, "sh", directory.Path, "touch $1/end; exit");
        await RevokeAsync(directory);

        Assert.Equal(1, (await holder).ExitCode);
        Assert.Contains("the lock was lost", (await holder).Error);
        Assert.True(File.Exists(directory["end"]));
    }

    [ExtendedFact]
    public async Task A_command_that_ignores_the_loss_is_killed()
    {
        using var directory = new TempFolder();
        Task<ToolRun> holder = RunAsync("lock", "kill", "--", "sh", "-c", Job, "sh", directory.Path, "echo $$ >$1/id");
        await RevokeAsync(directory);

        Assert.Equal(1, (await holder).ExitCode);
        string program = $"/proc/{File.ReadAllText(directory["id"]).Trim()}/cwd/.";
        await Soon.TrueAsync(() => !Directory.Exists(program));
    }

    [LinuxFact]
    public async Task A_signal_reaches_the_command_while_the_lock_is_still_held()
    {
        using var directory = new TempFolder();
        string ctl = NetcdServer.Tools.Etcdctl;
        string onSignal = $"'{ctl}' {string.Join(' ', server.Flags)} get $ETCD_LOCK_KEY >$1/held; exit";
        using Process holder = Process.Start(
            ctl, [.. server.Flags, "lock", "signal", "--", "sh", "-c", Job, "sh", directory.Path, onSignal]);
        await Soon.TrueAsync(() => File.Exists(directory["key"]));

        using Process kill = Process.Start("sh", ["-c", $"kill {holder.Id}"]);
        await Soon.Async(holder.WaitForExitAsync());

        Assert.Equal(143, holder.ExitCode);
        Assert.StartsWith("signal/", File.ReadAllText(directory["held"]));
        Assert.Equal("", (await RunAsync("get", "--prefix", "signal/")).Output);
    }

    [LinuxFact]
    public async Task A_signal_ends_a_job_whose_parent_has_already_exited()
    {
        using var directory = new TempFolder();
        using Process holder = Process.Start(
            NetcdServer.Tools.Etcdctl,
            [
                .. server.Flags, "lock", "orphan", "--", "sh", "-c", $"( ({Job}) & ); touch $1/alone; sleep 60", "sh",
                directory.Path, "touch $1/end; exit",
            ]);
        await Soon.TrueAsync(() => File.Exists(directory["key"]) && File.Exists(directory["alone"]));

        using Process kill = Process.Start("sh", ["-c", $"kill {holder.Id}"]);
        await Soon.Async(holder.WaitForExitAsync());

        Assert.True(File.Exists(directory["end"]));
    }

    [ExtendedFact]
    public async Task A_command_is_stopped_before_a_lock_that_cannot_be_renewed_expires()
    {
        await using EtcdProcess own = await EtcdProcess.StartAsync(NetcdServer.Path);

        ToolRun holder = await new ToolRun().RunAsync(
        [
            "etcdctl", $"--endpoints={own.Endpoint}", "lock", "--ttl=9", "cut", "--", "sh", "-c",
            $"trap 'kill -CONT {own.ProcessId}' TERM; kill -STOP {own.ProcessId}; sleep 60",
        ]);

        Assert.Equal(1, holder.ExitCode);
        Assert.Contains("stopped before the lock was lost", holder.Error);
    }

    [LinuxFact]
    public async Task A_file_in_the_working_directory_does_not_replace_the_program()
    {
        using var directory = new TempFolder();
        File.Copy("/bin/false", directory["true"]);
        using Process holder = Process.Start(
            new ProcessStartInfo(NetcdServer.Tools.Etcdctl, [.. server.Flags, "lock", "path", "true"])
            {
                WorkingDirectory = directory.Path,
            })!;

        await Soon.Async(holder.WaitForExitAsync());

        Assert.Equal(0, holder.ExitCode);
    }

    [LinuxTheory]
    [InlineData("kill -PIPE $$", "signal: 13")]
    [InlineData("exit 255", "exit status 255")]
    public async Task The_end_of_a_command_is_reported(string script, string report) =>
        Assert.Contains(report, (await RunAsync("lock", "end", "--", "sh", "-c", script)).Error);

    [LinuxFact]
    public async Task Killing_etcdctl_kills_the_command_with_its_children_and_orphans()
    {
        const string Tree = "(sleep 300 &); env -i sleep 300 & echo started; wait";
        using Process holder = StartInOwnGroup("killed", Tree);
        await Soon.Async(holder.StandardOutput.ReadLineAsync());

        holder.Kill();

        // The output ends when the last process that has inherited it is gone.
        await Soon.Async(holder.StandardOutput.ReadToEndAsync());
    }

    [LinuxFact]
    public async Task Without_a_shell_the_kernel_kills_the_command()
    {
        using Process child = Process.Start("sleep", "300");

        DeathSignal.Arm(child.Id)!.Dispose();

        await Soon.Async(child.WaitForExitAsync());
        Assert.Equal(137, child.ExitCode);
    }

    [ExtendedTheory]
    [InlineData("kill -TERM -$1", "")]
    [InlineData("kill -TERM -$1", "setsid")]
    [InlineData("kill -USR1 $1; kill -USR2 $1; kill -TERM $1", "")]
    public async Task A_job_gets_a_stop_signal_once(string signals, string launcher)
    {
        // The job cleans up for a second, during which it would report another signal.
        const string Counter =
            "trap \"echo signal; left=10\" TERM; left=600; echo; while [ $((left -= 1)) -gt 0 ]; do sleep 0.1; done";
        using Process holder = StartInOwnGroup("once", $"{launcher} sh -c '{Counter}' 2>/dev/null; true");
        await Soon.Async(holder.StandardOutput.ReadLineAsync());

        using Process kill = Process.Start("sh", ["-c", signals, "sh", $"{holder.Id}"]);

        Assert.Equal("signal\n", await Soon.Async(holder.StandardOutput.ReadToEndAsync()));
    }

    private Process StartInOwnGroup(string name, string script) => Process.Start(
        new ProcessStartInfo(
            "setsid", [NetcdServer.Tools.Etcdctl, .. server.Flags, "lock", name, "--", "sh", "-c", script])
        {
            RedirectStandardOutput = true,
        })!;

    private async Task RevokeAsync(TempFolder directory)
    {
        await Soon.TrueAsync(() => File.Exists(directory["key"]));
        await RunAsync("lease", "revoke", File.ReadAllText(directory["key"]).Trim().Split('/')[1]);
    }

    private Task<ToolRun> RunAsync(params string[] words) =>
        new ToolRun().RunAsync(["etcdctl", .. server.Flags, .. words]);
}
