using Netcd.Processes;
using Netcd.Stress.Probes;
using Netcd.Stress.Rewriting;
using Netcd.Stress.Workload;

namespace Netcd.Stress.Checks;

/// <summary>Gives each source file the focus for a while, and runs the activities that reach it.</summary>
internal sealed class Sweep(ProgramMap map, Session session)
{
    private static readonly TimeSpan DefaultTimeOfFile = TimeSpan.FromSeconds(3);
    private static readonly int[] SyncDelays = [0, 0, 10, 10, 40, 100];
    private static readonly int[] CompanionCounts = [1, 1, 1, 2, 3];
    private static readonly string ProgressFile = Path.Join(RepositoryPaths.Root, "artifacts/stress/swept.txt");

    private TimeSpan _ordinaryTime;
    private TimeSpan _disruptedTime;

    /// <summary>Returns the exit status.</summary>
    public static async Task<int> RunAsync(ProgramMap map, Options options)
    {
        if (SelectFiles(map, options) is not { } files)
        {
            return 2;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(ProgressFile)!);
        string[] finished = options.Resumes && File.Exists(ProgressFile) ? File.ReadAllLines(ProgressFile) : [];
        File.WriteAllLines(ProgressFile, finished);
        files = [.. files.Except(finished)];
        if (files.Length == 0)
        {
            Console.WriteLine("threads: no file with locks or atomics is left to sweep");
            return 0;
        }

        using var session = new Session(map);
        await session.SurveyAsync();
        int swept = await new Sweep(map, session).RunAsync(files, options.Time / files.Length ?? DefaultTimeOfFile);
        string reached = session.Coverage.PrintUnreachedTypes();
        int failures = session.Failures + session.Conflicts.Print(occasionsToFail: 1);
        string size = $"{swept} of {files.Length} files swept in {session.Rounds} rounds";
        Console.WriteLine($"threads: {size}, {reached}, {failures} failures");
        return failures == 0 ? 0 : 1;
    }

    /// <summary>Returns null after it has explained an error.</summary>
    private static string[]? SelectFiles(ProgramMap map, Options options)
    {
        string[] files = [.. map.Files.Skip(1).Order(StringComparer.Ordinal)];
        if (options.Words.FirstOrDefault(word => !files.Any(file => file.Contains(word))) is { } unknown)
        {
            Console.Error.WriteLine($"No source file with locks or atomics has {unknown} in its path.");
            return null;
        }

        files = [.. files.Where(file => options.Words.Count == 0 || options.Words.Any(file.Contains))];
        if (options.Changed is not { } range)
        {
            return files;
        }

        CommandResult diff = ProcessRunner.Run(
            "git", ["-C", RepositoryPaths.Root, "diff", "--name-only", range, "--"], TimeSpan.FromMinutes(1));
        if (diff.ExitCode != 0)
        {
            Console.Error.WriteLine($"git cannot compare {range}: {diff.StderrText.Trim()}");
            return null;
        }

        return [.. files.Intersect(diff.StdoutText.Split('\n'))];
    }

    private static Activity? Choose(IEnumerable<KeyValuePair<Activity, double>> weights) =>
        weights.OrderBy(static it => -Math.Log(Random.Shared.NextDouble()) / it.Value).FirstOrDefault().Key;

    /// <summary>Returns the number of files that the workload reaches.</summary>
    private async Task<int> RunAsync(string[] files, TimeSpan timeOfFile)
    {
        int swept = 0;
        foreach ((int index, string file) in files.Index())
        {
            Dictionary<Activity, double> weights = session.Coverage.WeighVisitors(file);
            session.Say($"{index + 1}/{files.Length} {file}{(weights.Count == 0 ? " is not reached" : "")}");
            if (weights.Count == 0)
            {
                continue;
            }

            swept++;
            int failures = session.Failures;
            TimeSpan end = session.Elapsed + timeOfFile;
            Board.Focus = map.Files.IndexOf(file);
            do
            {
                await RunRoundAsync(weights);
            }
            while (session.Elapsed < end && session.Failures == failures);
            Board.Focus = 0;
            if (session.Failures == failures)
            {
                await File.AppendAllLinesAsync(ProgressFile, [file]);
            }
            else
            {
                session.Say($"To look again: tools/Netcd.Stress/run.sh sweep {file} --minutes 3");
            }
        }

        return swept;
    }

    private async Task RunRoundAsync(Dictionary<Activity, double> weights)
    {
        // A restart takes as long as dozens of other rounds, so disruptions get only a part of the time.
        bool mayDisrupt = 3 * _disruptedTime <= _ordinaryTime;
        Activity first = Choose(weights.Where(it => it.Key.IsDisruptive == mayDisrupt)) ?? Choose(weights)!;
        Activity[] companions = [.. session.Activities.Where(it => it.Cluster == first.Cluster && !it.IsDisruptive)];
        List<Activity> round = [first];
        for (int count = Random.Shared.GetItems(CompanionCounts, 1)[0]; count > 0; count--)
        {
            // An activity may race with itself, with another one that uses the file, or with anything.
            Activity? aimed = Random.Shared.Next(5) switch
            {
                0 or 1 when !first.IsDisruptive => first,
                < 4 => Choose(weights.Where(it => companions.Contains(it.Key))),
                _ => null,
            };
            round.Add(aimed ?? Random.Shared.GetItems(companions, 1)[0]);
        }

        Board.Seed = Random.Shared.Next();
        Board.SyncDelay = Random.Shared.GetItems(SyncDelays, 1)[0];
        TimeSpan start = session.Elapsed;
        await session.RunRoundAsync(round, expectsSpeed: true);
        (first.IsDisruptive ? ref _disruptedTime : ref _ordinaryTime) += session.Elapsed - start;
    }
}
