using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Netcd.Bench;

/// <summary>What server processes have used so far, all together.</summary>
/// <param name="processes">Their ids.</param>
internal sealed class ProcessCost(params IReadOnlyList<int> processes)
{
    /// <summary>User and system time.</summary>
    public TimeSpan Cpu => TimeSpan.FromSeconds(processes.Sum(CpuSecondsOf));

    /// <summary>The most resident memory in megabytes since the start, or since <see cref="ResetPeak"/>.</summary>
    public double PeakMegabytes => Sum(static p => 1024 * Field($"/proc/{p.Id}/status", "VmHWM:")) / 1e6;

    /// <summary>Resident memory in megabytes, pages of mapped files included.</summary>
    public double ResidentMegabytes => Sum(static p => p.WorkingSet64) / 1e6;

    /// <summary>Resident memory in megabytes without pages of files, which the kernel takes back when it needs them.</summary>
    public double OwnMegabytes => Sum(static p => 1024 * Field($"/proc/{p.Id}/status", "RssAnon:")) / 1e6;

    /// <summary>Bytes of the page cache that the processes have made dirty.</summary>
    public double WrittenBytes => Sum(static p => Field($"/proc/{p.Id}/io", "write_bytes:"));

    public void ResetPeak()
    {
        foreach (int id in processes)
        {
            File.WriteAllText($"/proc/{id}/clear_refs", "5");
        }
    }

    /// <summary>Reads the CPU clock of a process, because /proc has only steps of 10 ms.</summary>
    private static double CpuSecondsOf(int process)
    {
        long[] time = new long[2];
        return GetCpuClock(process, out int clock) == 0 && GetTime(clock, time) == 0
            ? time[0] + (time[1] / 1e9)
            : throw new InvalidOperationException($"Process {process} has ended.");
    }

    [DllImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static extern int GetCpuClock(int process, out int clock);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int GetTime(int clock, [Out] long[] time);

    private static double Field(string file, string name)
    {
        string line = File.ReadLines(file).First(line => line.StartsWith(name, StringComparison.Ordinal));
        return double.Parse(line.AsSpan(name.Length).TrimEnd("kB"), CultureInfo.InvariantCulture);
    }

    private double Sum(Func<Process, double> figure)
    {
        double sum = 0;
        foreach (int id in processes)
        {
            using var process = Process.GetProcessById(id);
            sum += figure(process);
        }

        return sum;
    }
}
