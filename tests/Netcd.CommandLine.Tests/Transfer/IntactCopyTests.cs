using System.Text.RegularExpressions;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.Processes;
using Netcd.Storage.Disk.Memory;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>
/// Every reader of a spoiled backup gives the exact result if the remaining files contain it, and otherwise names what
/// it lacks. NETCD_BACKUP_SEEDS sets the number of seeds for a longer run.
/// </summary>
public sealed class IntactCopyTests
{
    private const int LocationsPerSeed = 8;

    private SimulatedBackup _backup = null!;
    private SpoiledLocation _location = null!;

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.Parse(Environment.GetEnvironmentVariable("NETCD_BACKUP_SEEDS") ?? "3"))];

    private string[] Backup => ["--backup", _location.Path, .. _location.KeyFlags];

    [LinuxTheory]
    [MemberData(nameof(Seeds))]
    public async Task A_reader_is_exact_or_names_what_it_lacks(int seed)
    {
        var random = new Random(seed);
        _backup = new SimulatedBackup(random);
        using var folder = new TempFolder();
        _backup.LeaveSurvivor();
        Copy(_backup.Survivor.Disk, _backup.Survivor.Options.DataDirectory, folder["data"]);
        await using EtcdProcess server = await EtcdProcess.StartAsync(
            NetcdServer.Path, new() { DataDirectory = folder["data"], EmulatedVersion = null });
        for (int i = 0; i < LocationsPerSeed; i++)
        {
            using SpoiledLocation location = _location = new(_backup, random);
            await RestoreAsync(AnyRevision(), folder[$"restored{i}"]);
            await HistoryAsync($"k{random.Next(5)}");
            await DiffAsync(AnyRevision(), AnyRevision());
            await UndeleteAsync(server, AnyRevision(), $"k{random.Next(5)}");
        }

        long AnyRevision() => random.NextInt64(2, _backup.Revision + 1);
    }

    private static void Copy(MemoryDisk disk, string from, string to)
    {
        if (disk.FileExists(from))
        {
            File.WriteAllBytes(to, disk.ReadFile(from));
            return;
        }

        Directory.CreateDirectory(to);
        disk.List(from).ToList().ForEach(name => Copy(disk, $"{from}/{name}", $"{to}/{name}"));
    }

    private static Task<ToolRun> RunAsync(params string[] words) => new ToolRun().RunAsync(words);

    private async Task RestoreAsync(long revision, string directory)
    {
        ToolRun run = await RunAsync(
            ["etcdutl", "restore", _location.Path, $"--revision={revision}", "--data-dir", directory,
                .. _location.KeyFlags]);
        if (Succeeded(run, run.ExitCode == 0, _location.CanRestore(revision), $"restore {revision}"))
        {
            string keys = (await RunAsync("etcdctl", "export", "--from", $"{directory}/member/snap/db")).Output;
            Assert.Equal(
                _backup.StateAt(revision).Select(static pair => $"{pair.Key} {pair.Value}"),
                Regex.Matches(keys, "\"key\":\"(\\w+)\",\"value\":\"(\\w*)\"")
                    .Select(static match => $"{match.Groups[1]} {match.Groups[2]}"));
        }
    }

    private async Task HistoryAsync(string key)
    {
        ToolRun run = await RunAsync(["etcdctl", "history", key, .. Backup]);

        // A backup whose oldest files are gone looks like one in which they have expired.
        Match note = Regex.Match(run.Error, @"before revision (\d+) were compacted");
        long known = note.Success ? long.Parse(note.Groups[1].Value) : 1;
        bool isContained = _location.HasChanges(2, _backup.Revision);
        if (Succeeded(run, run.ExitCode == 0, isContained, $"history {key}"))
        {
            Assert.True(known == 1 || (!isContained && _location.Lacks.Contains("revision")), run.ToString());
            Assert.Equal(
                _backup.Changes.Where(change => change.Key == key && change.Revision > known).Reverse()
                    .Select(static change => $"{change.Revision} {change.Value ?? "deleted"}"),
                run.Output.Split('\n')[..^1].Select(static line => line.Split(' '))
                    .Where(words => long.Parse(words[0]) > known).Select(static words => $"{words[0]} {words[^1]}"));
        }
    }

    private async Task DiffAsync(long from, long to)
    {
        ToolRun run = await RunAsync(["etcdctl", "diff", "k", $"--from={from}", $"--to={to}", .. Backup]);
        if (Succeeded(run, run.ExitCode < 2, _location.HasState(from) && _location.HasState(to), $"diff {from} {to}"))
        {
            (var before, var after) = (_backup.StateAt(from), _backup.StateAt(to));
            Assert.Equal(
                string.Concat(before.Keys.Union(after.Keys).Where(static key => key != "end").Order()
                    .Select(key => (before.GetValueOrDefault(key), after.GetValueOrDefault(key)) switch
                    {
                        (null, var value) => $"created {key}\n+ {value}\n",
                        (var value, null) => $"deleted {key}\n- {value}\n",
                        var (old, value) => old == value ? "" : $"changed {key}\n- {old}\n+ {value}\n",
                    })),
                run.Output);
        }
    }

    private async Task UndeleteAsync(EtcdProcess server, long since, string single)
    {
        var deleted = _backup.Changes.GroupBy(static change => change.Key).Select(static changes => changes.Last())
            .Where(static last => last.Value is null).OrderByDescending(static last => last.Revision).ToArray();
        await RequireAsync(["--prefix", "k", $"--since={since}"], since, [.. deleted.Where(d => d.Revision >= since)]);
        var last = Array.Find(deleted, deletion => deletion.Key == single);
        await RequireAsync([single], last.Revision, last.Key is null ? [] : [last]);

        async Task RequireAsync(string[] words, long first, (long Revision, string Key, string? Value)[] expected)
        {
            if (expected.Length > 0)
            {
                ToolRun run = await RunAsync(
                    ["etcdctl", $"--endpoints={server.ClientUrl}", "undelete", "--dry-run", .. words, .. Backup]);

                // The cluster itself still has the last change.
                bool isContained = _location.HasState(first - 1) && _location.HasChanges(first, _backup.Revision - 1);
                if (Succeeded(run, run.ExitCode == 0, isContained, $"undelete {string.Join(' ', words)}")
                    && !run.Error.Contains("cannot be found"))
                {
                    Assert.Equal(string.Concat(expected.Select(static it => it.Key + "\n")), run.Output);
                }
            }
        }
    }

    private bool Succeeded(ToolRun run, bool hasSucceeded, bool isContained, string command)
    {
        string error = run.Error[Math.Max(0, run.Error.IndexOf("Error: ", StringComparison.Ordinal))..];
        Assert.True(hasSucceeded || !isContained, $"The files contain the result of {command}. {run}");
        Assert.True(hasSucceeded || _location.Lacks.Any(error.Contains), $"{command} names no lack. {run}");
        Assert.DoesNotContain("--timeline", hasSucceeded ? "" : error);
        return hasSucceeded;
    }
}
