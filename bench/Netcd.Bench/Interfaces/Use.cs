namespace Netcd.Bench.Interfaces;

/// <summary>One feature that is used through one interface.</summary>
/// <param name="Name">The name of its rows. An <c>N</c> between spaces stands for the amount of work.</param>
/// <param name="Divisor">The amount of work is the size of the run divided by this number.</param>
/// <param name="MeasureAsync">Does that amount of work, and returns its cost.</param>
internal sealed record Use(string Name, int Divisor, Func<Stage, int, Task<Cost>> MeasureAsync)
{
    /// <summary>The target for the CPU time, relative to etcd's.</summary>
    public double Goal { get; init; } = 0.5;

    /// <summary>Whether etcd lacks the feature, or would take minutes.</summary>
    public bool IsNetcdOnly { get; init; }

    /// <summary>Whether the peak memory must not exceed etcd's.</summary>
    public bool LimitsMemory { get; init; }

    /// <summary>Returns a use that makes one call for each unit of work, and counts the cost of the server.</summary>
    public static Use OfCalls(string name, int divisor, Func<Stage, int, Task> call, int clients = 1) =>
        new(name, divisor, (stage, count) => stage.RepeatAsync(count, number => call(stage, number), clients));

    /// <summary>Returns a use with a fixed number of calls that each cover all keys.</summary>
    public static Use OfAllKeys(string name, Func<Stage, Task> call, int calls = 10) =>
        new(name, 1, (stage, _) => stage.RepeatAsync(calls, _ => call(stage)));
}
