using System.Diagnostics;
using Netcd.Core.World;
using Netcd.Stress;
using Netcd.Stress.Pauses;
using Netcd.Stress.Scenarios;

var scenarios = new Dictionary<string, Action<Round>>
{
    ["loops"] = LoopScenario.Run,
    ["tool-loops"] = LoopScenario.RunInTool,
    ["index"] = IndexScenario.Run,
    ["gate"] = GateScenario.Run,
    ["backend"] = BackendScenario.Run,
    ["watch"] = WatchScenario.Run,
    ["startup"] = StartupScenario.Run,
};

if (typeof(PausePoint).Assembly != typeof(IWorld).Assembly)
{
    Console.Error.WriteLine("This build has no pauses. Run tools/Netcd.Stress/stress.py instead.");
    return 2;
}

int fixedSeed = 0;
string[] names = args is ["all", ..] ? [.. scenarios.Keys] : [.. args.Take(1)];
if (args.Length is not (2 or 3)
    || !names.All(scenarios.ContainsKey)
    || !double.TryParse(args[1], out double seconds)
    || (args.Length == 3 && !int.TryParse(args[2], out fixedSeed)))
{
    Console.Error.WriteLine($"usage: Netcd.Stress all|{string.Join('|', scenarios.Keys)} SECONDS [SEED]");
    return 2;
}

// Pauses put the threads of the pool to sleep, and it would add more only slowly.
ThreadPool.SetMinThreads(Environment.ProcessorCount + 8, 1);
Round? round = null;
AppDomain.CurrentDomain.UnhandledException += (_, e) => round?.Fail((Exception)e.ExceptionObject);
(int rounds, long steps) = (0, 0);
for (var clock = Stopwatch.StartNew(); rounds < names.Length || clock.Elapsed.TotalSeconds < seconds; rounds++)
{
    string name = names[rounds % names.Length];
    round = new Round(name, args.Length == 3 ? fixedSeed : Random.Shared.Next());
    round.Run(scenarios[name]);
    steps += round.Steps;
}

Console.WriteLine($"{rounds} seeds with {steps} steps and {PauseSchedule.Pauses} pauses passed");
return 0;
