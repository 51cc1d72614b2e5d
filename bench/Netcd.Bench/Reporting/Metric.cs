namespace Netcd.Bench;

/// <summary>Something that is measured.</summary>
/// <param name="Name">What targets call it.</param>
/// <param name="Heading">Its column in the report, with the unit.</param>
/// <param name="Format">How its values are written.</param>
/// <param name="IsMoreBetter">Whether higher is better.</param>
internal sealed record Metric(string Name, string Heading, string Format, bool IsMoreBetter = false)
{
    public static readonly Metric PerSecond = new("throughput", "Operations per second", "#,0", IsMoreBetter: true);
    public static readonly Metric Median = new("p50", "p50 (ms)", "0.00");
    public static readonly Metric P99 = new("p99", "p99 (ms)", "0.00");

    /// <summary>User and system time of the server over the measured operations, divided by their number.</summary>
    public static readonly Metric Cpu = new("CPU", "Server CPU per operation (µs)", "#,0.0");
    public static readonly Metric Resident = new("memory", "Resident memory (MB)", "0");
    public static readonly Metric Time = new("time", "Time (ms)", "#,0");
    public static readonly Metric CpuTime = new("CPU", "Server CPU (ms)", "#,0");

    /// <summary>The longest that one of a row of linearizable reads had to wait meanwhile.</summary>
    public static readonly Metric ReadStall = new("read stall", "Longest read (ms)", "#,0.0");
    public static readonly Metric WriteStall = new("put stall", "Longest put (ms)", "#,0.0");

    /// <summary>CPU per put relative to that of the same server at the first key count.</summary>
    public static readonly Metric Growth = new("growth of CPU", "CPU relative to the first row", "0.00");

    /// <summary>Throughput with authentication relative to that of the same server without it.</summary>
    public static readonly Metric ThroughputWithAuth =
        new("throughput with auth", "Relative throughput (%)", "0.0", IsMoreBetter: true);
    public static readonly Metric CpuWithAuth = new("CPU with auth", "Relative CPU (%)", "0.0");

    public static readonly Metric ListTime = new("list time", "Mean list time (ms)", "#,0");
    public static readonly Metric Written = new("disk writes", "Bytes written per byte of value", "0.0");
    public static readonly Metric Limit = new("limit", "Physical limit (puts/s)", "#,0") { IsNetcdOnly = true };
    public static readonly Metric Share =
        new("% of the limit", "netcd's share of the limit (%)", "0", IsMoreBetter: true) { IsNetcdOnly = true };

    /// <summary>The CPU time of the process that a row names: the members, a proxy or a tool.</summary>
    public static readonly Metric WorkCpu = new("CPU", "CPU (ms)", "#,0.0");
    public static readonly Metric Peak = new("peak memory", "Peak memory (MB)", "0");
    public static readonly Metric Scaling =
        new("growth", "netcd's CPU relative to a tenth of the work", "0.0") { IsNetcdOnly = true };

    /// <summary>Whether a cell shows netcd's value instead of a comparison.</summary>
    public bool IsNetcdOnly { get; private init; }
}
