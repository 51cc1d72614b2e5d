using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Netcd.Bench.Interfaces;

/// <summary>Measures command-line programs. No other child process may end during a measurement.</summary>
internal static class ToolMeter
{
    private const int Children = -1;

    /// <summary>Measures several runs of a program, after one that warms up and gives the peak memory.</summary>
    /// <param name="runs">The number of runs.</param>
    /// <param name="command">Returns the program and its arguments for the number of a run.</param>
    public static async Task<Cost> RunAsync(int runs, Func<int, string[]> command)
    {
        // A child of this process would inherit its peak, so GNU time stands between them.
        string errors = await RunToEndAsync(["/usr/bin/time", "--format=\n%M", .. command(runs)]);
        double peak = double.Parse(errors.TrimEnd().Split('\n')[^1], CultureInfo.InvariantCulture) * 1024 / 1e6;
        return await MeasureAsync(runs, async run =>
        {
            await RunToEndAsync(command(run));
            return peak;
        });
    }

    /// <summary>Measures work that runs programs to their end, without a warm-up or the peak memory.</summary>
    public static Task<Cost> RunOnceAsync(Func<Task> work) => MeasureAsync(1, async _ =>
    {
        await work();
        return 0;
    });

    /// <summary>Measures runs of a program that does not end. Each is killed when it has printed a marker.</summary>
    public static Task<Cost> RunUntilAsync(int runs, string marker, string[] command) => MeasureAsync(runs, async _ =>
    {
        using Process process = Start(command);
        try
        {
            await OutputDrain.ReadAsync(process.StandardOutput.BaseStream, marker).WaitAsync(TimeSpan.FromMinutes(5));
            return new ProcessCost(process.Id).PeakMegabytes;
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    });

    /// <summary>Runs a program, and returns its standard error.</summary>
    /// <exception cref="InvalidOperationException">The program failed.</exception>
    public static async Task<string> RunToEndAsync(string[] command)
    {
        using Process process = Start(command);
        Task<string> errors = process.StandardError.ReadToEndAsync();
        await OutputDrain.ReadAsync(process.StandardOutput.BaseStream, null);
        await process.WaitForExitAsync();

        // Like diff(1), etcdctl diff exits with status 1 if it has found differences.
        return process.ExitCode == (command.Contains("diff") ? 1 : 0)
            ? await errors
            : throw new InvalidOperationException($"{string.Join(' ', command)} failed: {await errors}");
    }

    private static Process Start(string[] command) => Process.Start(new ProcessStartInfo(command[0], command[1..])
    {
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    })!;

    private static async Task<Cost> MeasureAsync(int runs, Func<int, Task<double>> runAndGetPeak)
    {
        double peak = 0;
        TimeSpan before = CpuOfChildren();
        long started = Stopwatch.GetTimestamp();
        for (int run = 0; run < runs; run++)
        {
            peak = Math.Max(peak, await runAndGetPeak(run));
        }

        return new Cost(CpuOfChildren() - before, Stopwatch.GetElapsedTime(started), peak);
    }

    private static TimeSpan CpuOfChildren()
    {
        // A struct rusage starts with the user time and the system time, each in seconds and microseconds.
        long[] usage = new long[18];
        _ = GetUsage(Children, usage);
        return TimeSpan.FromSeconds(usage[0] + usage[2], microseconds: usage[1] + usage[3]);
    }

    [DllImport("libc", EntryPoint = "getrusage")]
    private static extern int GetUsage(int who, [Out] long[] usage);
}
