using Netcd.Stress;
using Netcd.Stress.Checks;
using Netcd.Stress.Rewriting;
using Netcd.Stress.Scenarios;

if (Options.Parse(args) is not { } options)
{
    return 2;
}

if (RewrittenCopy.ReadOwnMap() is not { } map)
{
    return RewrittenCopy.Run(args);
}

// Pauses put the threads of the pool to sleep, and it would add more only slowly.
ThreadPool.SetMinThreads(Environment.ProcessorCount + 8, 1);
try
{
    return options.Command switch
    {
        "lockset" => await LocksetCheck.RunAsync(map, options.Time ?? TimeSpan.FromMinutes(2.5)),
        "sweep" => await Sweep.RunAsync(map, options),
        _ => ScenarioRunner.Run(options),
    };
}
catch (OperationCanceledException)
{
    Console.WriteLine("FAILED A cluster did not start or recover in time, so the run cannot continue.");
    return 1;
}
