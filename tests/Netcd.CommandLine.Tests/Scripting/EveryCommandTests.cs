using System.Collections.Concurrent;
using Netcd.Etcdutl.Tests;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>No command hangs silently, or exits with status 0 without having done its job.</summary>
[Collection(nameof(SharedServer))]
public sealed class EveryCommandTests(SharedServer server)
{
    private const string Surplus = "superfluous";

    /// <summary>These serve until they are stopped, also while their cluster is down.</summary>
    private static readonly string[] Services = ["etcd gateway start", "etcd grpc-proxy start", "etcdctl console"];

    /// <summary>These run for a long time before they print, unless they are interrupted.</summary>
    private static readonly string[] Interrupted = [.. Services, "etcdctl backup", "etcdctl check perf"];

    /// <summary>These give a further argument a meaning, such as a command to run or another directory.</summary>
    private static readonly string[] Variadic =
    [
        "etcdctl lock", "v2 exec-watch", "etcdutl recover", "etcdutl bbolt keys", "etcdutl bbolt get",
        "etcdutl bbolt page", "etcdutl bbolt dump",
    ];

    private readonly ConcurrentBag<string> _faults = [];

    [ExtendedFact]
    public async Task Every_command_fails_or_warns_if_it_cannot_do_its_job()
    {
        using var dead = new DeadPort();
        using var missing = new TempFolder();
        await RunAsync("etcdctl put", server.Process.ClientUrl, missing.Path, new ToolRun());
        await RunAsync("v2 set", server.Process.ClientUrl, missing.Path, new ToolRun());

        string url = $"http://{dead.Endpoint}";
        await Task.WhenAll([
            .. CommandSamples.Groups.Select(group => CheckGroupAsync(group, url, missing.Path)),
            .. CommandSamples.Commands.Select(command => CheckUnreachableAsync(command, url)),

            // Raft drops a membership change while another one is pending.
            .. CommandSamples.Commands
                .GroupBy(static command => command.Contains(" member ") ? "member" : command)
                .Select(CheckFullOutputAsync),
        ]);

        Assert.True(_faults.IsEmpty, string.Join("\n\n", _faults.Order()));
    }

    private static async Task<ToolRun> RunAsync(
        string command, string url, string directory, ToolRun run, params string[] more)
    {
        string[] name = command.Split(' ');
        string timeout = run.StopAt is null ? "20s" : "200ms";
        string[] program = name[0] switch
        {
            "etcdctl" => ["etcdctl", $"--endpoints={url}", $"--command-timeout={timeout}", $"--dial-timeout={timeout}"],
            "v2" => ["etcdctl", $"--endpoints={url}", $"--timeout={timeout}"],
            _ => [name[0]],
        };
        run.Environment["ETCDCTL_API"] = name[0] == "v2" ? "2" : "3";
        IEnumerable<string> arguments = CommandSamples.ArgumentsOf(command).Select(word => word
            .Replace("SERVER", url).Replace("DB", "\0/snapshot").Replace("DATA", "\0/data").Replace("NEW", "\0/new")
            .Replace("USERS", "\0/users").Replace("\0", directory));
        if (command == "etcdctl auth apply")
        {
            await File.WriteAllTextAsync($"{directory}/users", "users: {declared: }");
        }

        return await run.RunAsync([.. program, .. name[1..], .. arguments, .. more]);
    }

    private static byte[] InputOf(string command) => command switch
    {
        "etcdctl txn" => "\nput k v\n"u8.ToArray(),
        "etcdctl import" => """{"key":"imported","value":"v"}"""u8.ToArray(),
        _ => "p\np\n"u8.ToArray(),
    };

    private static string? LastError(ToolRun run) =>
        run.Error.Split('\n').LastOrDefault(static line => line.Length > 0 && !line.StartsWith('{'));

    private async Task CheckGroupAsync(string group, string url, string directory)
    {
        ToolRun run = await RunAsync(group, url, directory, new ToolRun(), Surplus);
        Expect(run.ExitCode > 0 && run.Error.Contains(Surplus), group, "an unknown subcommand", run);
    }

    /// <summary>The files are missing too, which is the same situation for a command that needs no server.</summary>
    private async Task CheckUnreachableAsync(string command, string url)
    {
        using var directory = new TempFolder();
        ToolRun Unreachable() => new()
        {
            Input = InputOf(command),
            IsInterrupted = Services.Contains(command),
            StopAt = "is unavailable (",
        };

        ToolRun plain = await RunAsync(command, url, directory.Path, Unreachable());
        bool needsNothing = command is "etcd init" or "etcd check" || Services.Contains(command)
            || command.Split(' ')[1] is "version" or "--version" or "options" or "completion";
        bool hasExplained = plain.ExitCode != 0 && (plain.Error + plain.Output).Length > 0;
        Expect(needsNothing || hasExplained, command, "an unreachable server", plain);
        Expect(!plain.Error.Contains("surplus"), command, "a sample that has too many arguments", plain);
        if (!Variadic.Contains(command))
        {
            // A different error shows that the command has noticed the argument.
            ToolRun surplus = await RunAsync(command, url, directory.Path, Unreachable(), Surplus);
            bool isRefused = surplus.ExitCode > 0 && LastError(surplus) != LastError(plain);
            bool isNamed = (surplus.Error + surplus.Output).Contains(Surplus);
            Expect(isRefused || isNamed, command, "a surplus argument", surplus);
        }
    }

    private async Task CheckFullOutputAsync(IEnumerable<string> commands)
    {
        // The only output of make-mirror is a count after 30 seconds.
        foreach (string command in commands.Except(["etcdctl make-mirror"]))
        {
            await CheckFullOutputAsync(command);
        }
    }

    private async Task CheckFullOutputAsync(string command)
    {
        bool needsData = CommandSamples.ArgumentsOf(command).Any(static word => word.Contains("DATA"));
        using DataFolder files = needsData ? await DataFolder.RestoredAsync() : new DataFolder();
        var run = new ToolRun
        {
            Input = InputOf(command),
            IsOutputFull = true,
            IsInterrupted = Interrupted.Contains(command),
        };
        await RunAsync(command, server.Process.ClientUrl, files.Path, run);
        Expect(run.Bytes.Length == 0 || (run.ExitCode > 0 && run.Error.Length > 0), command, "a full disk", run);
    }

    private void Expect(bool holds, string command, string situation, ToolRun run)
    {
        if (!holds)
        {
            _faults.Add($"`{command}` with {situation}. {run}");
        }
    }
}
