using System.Diagnostics;
using System.Globalization;

namespace Netcd.Bench;

/// <summary>What server processes have used so far, all together.</summary>
/// <param name="processes">Their ids.</param>
internal sealed class ProcessCost(params IReadOnlyList<int> processes)
{
    /// <summary>User and system time, in steps of 10 ms.</summary>
    public TimeSpan Cpu => TimeSpan.FromMicroseconds(Sum(static p => p.TotalProcessorTime.TotalMicroseconds));

    /// <summary>Resident memory in megabytes, pages of mapped files included.</summary>
    public double ResidentMegabytes => Sum(static p => p.WorkingSet64) / 1e6;

    /// <summary>Resident memory in megabytes without pages of files, which the kernel takes back when it needs them.</summary>
    public double OwnMegabytes => Sum(static p => 1024 * Field($"/proc/{p.Id}/status", "RssAnon:")) / 1e6;

    /// <summary>Bytes of the page cache that the processes have made dirty.</summary>
    public double WrittenBytes => Sum(static p => Field($"/proc/{p.Id}/io", "write_bytes:"));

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
