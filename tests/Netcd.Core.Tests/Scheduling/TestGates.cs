using Netcd.Core.Runtime.Scheduling;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Tests.Scheduling;

internal static class TestGates
{
    /// <summary>Creates the settings of a gate whose failures are added to a list of tasks.</summary>
    public static GateContext Context(
        TimeProvider clock, bool isFair, List<Task> failures, long maxWaitingBytes = long.MaxValue)
    {
        var metrics = new MetricRegistry();
        Counter unused = metrics.Counter("unused", "Unused.");
        return new GateContext(
            clock, isFair, new(() => maxWaitingBytes), metrics.Histogram("waits", "Waits.", [1]), unused, new(),
            new(clock, isFair, new()), new(NullLog.Instance, e => failures.Add(Task.FromException(e))));
    }
}
