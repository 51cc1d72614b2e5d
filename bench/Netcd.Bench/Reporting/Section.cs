namespace Netcd.Bench;

/// <summary>A table of the report: rows with the same columns.</summary>
/// <param name="Title">Its heading.</param>
/// <param name="Columns">What is measured.</param>
internal sealed record Section(string Title, params IReadOnlyList<Metric> Columns)
{
    public static readonly Section Load = new("Load", Metric.PerSecond, Metric.Median, Metric.P99, Metric.Cpu, Metric.Resident);
    public static readonly Section Ordinary = new(
        "Ordinary conditions",
        Metric.PerSecond, Metric.Median, Metric.P99, Metric.Cpu, Metric.Limit, Metric.Share, Metric.Written);
    public static readonly Section Kubernetes = new("Kubernetes", [.. Load.Columns, Metric.ListTime]);
    public static readonly Section Auth = new("Authentication", Metric.ThroughputWithAuth, Metric.CpuWithAuth, Metric.PerSecond, Metric.P99, Metric.Cpu);
    public static readonly Section Memory = new("Memory", Metric.Resident) { RowHeading = "State" };
    public static readonly Section Maintenance = new(
        "Startup and maintenance", Metric.Time, Metric.CpuTime, Metric.ReadStall, Metric.WriteStall, Metric.Resident)
    { RowHeading = "Task" };
    public static readonly Section Growth = new("Growth", Metric.Cpu, Metric.Growth, Metric.PerSecond, Metric.P99);
    public static readonly Section Interfaces =
        new("Interfaces", Metric.WorkCpu, Metric.Time, Metric.Peak, Metric.Scaling) { RowHeading = "Use" };

    /// <summary>All tables in their order.</summary>
    public static IReadOnlyList<Section> All { get; } =
        [Ordinary, Load, Kubernetes, Auth, Memory, Maintenance, Growth, Interfaces];

    /// <summary>The heading of the column that names the rows.</summary>
    public string RowHeading { get; private init; } = "Load";
}
