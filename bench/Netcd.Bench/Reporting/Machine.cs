using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Netcd.Bench.Servers;
using Netcd.Processes;

namespace Netcd.Bench;

/// <summary>Facts about this machine, taken before the first measurement.</summary>
internal sealed class Machine(DiskSpeed disk)
{
    private readonly string _load = Load();
    private readonly long _started = Stopwatch.GetTimestamp();

    /// <summary>The head of a report.</summary>
    public string Describe(BenchOptions options) => string.Create(CultureInfo.InvariantCulture, $"""
        | Setup | |
        |---|---|
        | Date | {DateTime.UtcNow:MMMM d, yyyy} |
        | Machine | {Hardware()}, {RuntimeInformation.OSDescription}; the load generator shares the cores |
        | Disk | {FileSystem()}; writing and syncing 2 KB takes {disk.SyncMilliseconds:0.00} ms |
        | Disk bandwidth | {disk.BytesPerSecond / 1e6:N0} MB/s for synced sequential writes |
        | Load average | {_load} before the run, and {Load()} at its end |
        | etcd | {Version(options.Real)}, and {Version(options.RealV2)} for the v2 API |
        | netcd | Emulating etcd {Version(options.Netcd)} |
        | Rounds | Up to {options.Rounds}{(options.Sizes == Sizes.Quick ? ", with the small sizes of --quick" : "")} |
        | Duration | {Stopwatch.GetElapsedTime(_started).TotalMinutes:0.0} minutes |
        """);

    private static string Hardware() =>
        $"{Field("/proc/cpuinfo", "model name")}, {RuntimeInformation.OSArchitecture}, {Environment.ProcessorCount} "
        + $"cores, {GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 1e9:0} GB of memory";

    private static string Load() => string.Join(' ', File.ReadAllText("/proc/loadavg").Split(' ').Take(3));

    private static string Field(string file, string name) =>
        File.ReadLines(file).FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal))?.Split(':', 2)[1].Trim() ?? "unknown";

    private static string FileSystem() => new DriveInfo(Path.GetTempPath()).DriveFormat;

    private static string Version(string program)
    {
        CommandResult result = ProcessRunner.Run(program, ["--version"], TimeSpan.FromSeconds(10));
        return result.StdoutText.Split('\n')[0].Replace("etcd Version: ", "", StringComparison.Ordinal).Trim();
    }
}
