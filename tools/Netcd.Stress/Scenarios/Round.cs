using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Scenarios;

/// <summary>One run of a scenario with one seed. A failure ends the process, because threads may be stuck.</summary>
internal sealed class Round(string scenario, int seed)
{
    private static readonly TimeSpan Length = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SuspiciousSilence = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ProcessorTimeOfHang = TimeSpan.FromSeconds(6);
    private static readonly Lock Reporting = new();

    private volatile string? _awaited;
    private long _steps;

    /// <summary>Makes the scenario's choices. Only the scenario's own thread may use it.</summary>
    public Random Random { get; } = new(seed);

    /// <summary>The number of steps that have ended.</summary>
    public long Steps => Volatile.Read(ref _steps);

    /// <summary>Runs each action on a thread of its own, and waits for all of them.</summary>
    public static void Together(params Action[] actions)
    {
        Thread[] threads = [.. actions.Select(Start)];
        Array.ForEach(threads, static thread => thread.Join());
    }

    /// <summary>Starts a thread.</summary>
    public static Thread Start(Action action)
    {
        var thread = new Thread(() => action()) { IsBackground = true };
        thread.Start();
        return thread;
    }

    /// <summary>Runs the scenario on another thread, and fails if it hangs.</summary>
    public void Run(Action<Round> run)
    {
        PauseSchedule.Begin(seed);
        Thread thread = Start(() => run(this));
        for (long steps = 0; !thread.Join(SuspiciousSilence); steps = Steps)
        {
            // On a busy machine, elapsed time proves nothing. This thread therefore spins until the process has had so
            // much processor time that any thread that can run must have had its share too.
            TimeSpan limit = Environment.CpuUsage.TotalTime + ProcessorTimeOfHang;
            while (thread.IsAlive && Steps == steps)
            {
                if (Environment.CpuUsage.TotalTime > limit)
                {
                    Fail($"hangs while it waits for {_awaited ?? "its threads"}");
                }
            }
        }
    }

    /// <summary>Repeats a short step for the length of a round, and at least once.</summary>
    public void Repeat(Action step)
    {
        long start = Stopwatch.GetTimestamp();
        do
        {
            step();
            Interlocked.Increment(ref _steps);
        }
        while (Stopwatch.GetElapsedTime(start) < Length);
    }

    /// <summary>Waits for a condition that must become true without further help.</summary>
    public void Await(string what, Func<bool> condition) => Await(what, () => SpinWait.SpinUntil(condition));

    /// <summary>Makes a blocking call, and names it if the round hangs.</summary>
    public void Await(string what, Action call)
    {
        _awaited = what;
        call();
        _awaited = null;
    }

    /// <summary>Fails unless an invariant holds.</summary>
    public void Check([DoesNotReturnIf(false)] bool holds, string violation)
    {
        if (!holds)
        {
            Fail(violation);
        }
    }

    /// <summary>Reports an exception of the product, and ends the process.</summary>
    public void Fail(Exception fault) => Fail(fault.ToString());

    [DoesNotReturn]
    private void Fail(string violation)
    {
        lock (Reporting)
        {
            Console.WriteLine($"FAILED {scenario}, seed {seed}: {violation}");
            Console.WriteLine($"To repeat its pauses: tools/Netcd.Stress/run.sh scenarios {scenario} --seed {seed}");
            Environment.Exit(1);
        }
    }
}
