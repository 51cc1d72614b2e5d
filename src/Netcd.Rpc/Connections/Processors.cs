namespace Netcd.Rpc.Connections;

/// <summary>The processors that this process plans with.</summary>
internal static class Processors
{
    /// <summary>Their number. Before anything reads it, a program may lower it to a quota of its cgroup.</summary>
    public static int Count { get; set; } = Environment.ProcessorCount;
}
