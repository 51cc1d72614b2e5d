using System.Diagnostics;
using Netcd.Processes;
using Netcd.Simulation.Runs;
using Netcd.Simulation.Verification;

namespace Netcd.Simulation.Processes;

/// <summary>Runs seeds against real members, one after the other, and prints the result of each.</summary>
internal sealed class ProcessRuns(CommandOptions options, TextWriter output)
{
    private const int MaxText = 8000;

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private int _runs;
    private int _failed;
    private bool _hasMatched;

    private bool IsDone => _clock.Elapsed > options.TimeLimit || _hasMatched || (_failed > 0 && options.StopsAtFailure);

    /// <summary>Starts a new cluster for each run.</summary>
    /// <returns>Whether every guarantee held.</returns>
    /// <exception cref="SetupException">The requested version of etcd is not installed.</exception>
    public bool Run()
    {
        Toolset server = options.Server == "netcd"
            ? new Toolset("netcd", NetcdServer.Path, "", null)
            : RealEtcd.All.Where(r => $"{r.Key}.".StartsWith($"{options.Server}.", StringComparison.Ordinal))
                .OrderBy(static r => r.Key).Select(static r => r.Value).LastOrDefault()
                ?? throw new SetupException(
                    $"etcd {options.Server} is not installed. Run scripts/real-etcd.sh DIR, and set "
                    + $"{RealEtcd.Variable}=DIR.");
        return Run(server.Etcd, run => new ProcessRun(run, server).Run());
    }

    /// <summary>Runs the seeds with the given function.</summary>
    /// <returns>Whether every guarantee held.</returns>
    public bool Run(string target, Func<RunOptions, RemoteResult> play)
    {
        string profiles = string.Join(", ", options.Profiles.Select(static p => p.Name));
        output.WriteLine(
            $"{ReplayLine.Commit}: seeds {options.Seeds.First}..{options.Seeds.Last} of {profiles} with {target}");
        using TextWriter? file = options.TraceFile is null or "-" ? null : new StreamWriter(options.TraceFile);
        TextWriter? trace = options.TraceFile == "-" ? output : file;
        for (int seed = options.Seeds.First; seed <= options.Seeds.Last && (_runs == 0 || !IsDone); seed++)
        {
            foreach (Profile profile in options.Profiles.TakeWhile(_ => _runs == 0 || !IsDone))
            {
                TimeSpan began = _clock.Elapsed;
                var run = new RunOptions(profile, seed)
                {
                    Faults = options.Faults,
                    Length = options.Length,
                    Trace = trace,
                };
                Report(run, play(run), began);
            }
        }

        output.WriteLine($"{_runs} runs, {_failed} failed");
        return _failed == 0;
    }

    private void Report(RunOptions run, RemoteResult result, TimeSpan began)
    {
        bool hasHeld = result.Violations.Count == 0;
        _runs++;
        _failed += hasHeld ? 0 : 1;
        output.WriteLine(
            $"{(hasHeld ? "held  " : "FAILED")} {run.Profile.Name,-12} seed {run.Seed,4}: "
            + $"{result.Faults.Count} faults, {result.Operations} operations, "
            + $"{(_clock.Elapsed - began).TotalSeconds:F0} s");

        string faults = string.Concat(result.Faults.Select(static fault => $"    fault: {fault}\n"));
        Violation? match = result.Violations.FirstOrDefault(v => options.Wanted?.IsMatch($"{v}\n{faults}") ?? false);

        // Later violations of a guarantee usually follow from the first.
        foreach (Violation violation in match is null ? result.Violations.DistinctBy(static v => v.Promise) : [match])
        {
            string text = violation.ToString();
            output.WriteLine($"  {(text.Length > MaxText ? text[..MaxText] : text)}");
        }

        output.Write(hasHeld ? "" : faults);
        if (match is not null)
        {
            _hasMatched = true;
            output.WriteLine($"matched after {_clock.Elapsed.TotalSeconds:F0} s");
        }

        output.Flush();
    }
}
