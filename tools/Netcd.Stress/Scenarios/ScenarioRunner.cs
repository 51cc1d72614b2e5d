using System.Diagnostics;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Scenarios;

/// <summary>Runs the scenarios in turn, each time with a new seed.</summary>
internal static class ScenarioRunner
{
    private static readonly Dictionary<string, Action<Round>> Scenarios = new()
    {
        ["loops"] = LoopScenario.Run,
        ["tool-loops"] = LoopScenario.RunInTool,
        ["index"] = IndexScenario.Run,
        ["gate"] = GateScenario.Run,
        ["watch"] = WatchScenario.Run,
        ["startup"] = StartupScenario.Run,
    };

    /// <summary>Returns the exit status. A scenario that fails ends the process.</summary>
    public static int Run(Options options)
    {
        IReadOnlyList<string> names = options.Words.Count > 0 ? options.Words : [.. Scenarios.Keys];
        if (names.FirstOrDefault(static name => !Scenarios.ContainsKey(name)) is { } unknown)
        {
            Console.Error.WriteLine($"There is no scenario {unknown}. Choose {string.Join(", ", Scenarios.Keys)}.");
            return 2;
        }

        Round? round = null;
        AppDomain.CurrentDomain.UnhandledException += (_, e) => round?.Fail((Exception)e.ExceptionObject);
        TimeSpan time = options.Time ?? TimeSpan.FromMinutes(1);
        (int rounds, long steps) = (0, 0);
        for (var clock = Stopwatch.StartNew(); rounds < names.Count || clock.Elapsed < time; rounds++)
        {
            string name = names[rounds % names.Count];
            round = new Round(name, options.Seed ?? Random.Shared.Next());
            round.Run(Scenarios[name]);
            steps += round.Steps;
        }

        Console.WriteLine($"threads: {rounds} seeds with {steps} steps and {PauseSchedule.Pauses} pauses passed");
        return 0;
    }
}
