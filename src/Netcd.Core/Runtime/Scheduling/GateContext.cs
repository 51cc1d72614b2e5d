using Netcd.Core.Runtime.Lifecycle;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>The settings of one <see cref="FairGate"/>, and the places that it reports to.</summary>
/// <param name="Clock">Measures waits and work.</param>
/// <param name="IsFair">False to serve requests in the order of their arrival.</param>
/// <param name="Memory">Bounds the memory of waiting requests.</param>
/// <param name="Waits">Receives the duration of each wait in seconds.</param>
/// <param name="Refusals">Counts the refused requests.</param>
/// <param name="Totals">Receives the cost of each flow.</param>
/// <param name="Maintenance">Slows maintenance down when requests wait.</param>
/// <param name="Tasks">Runs the workers.</param>
internal sealed record GateContext(
    TimeProvider Clock,
    bool IsFair,
    QueueMemory Memory,
    Histogram Waits,
    Counter Refusals,
    FlowTotals Totals,
    MaintenancePace Maintenance,
    MemberTasks Tasks)
{
    /// <summary>Returns the flow under which a request is queued.</summary>
    public Flow QueueOf(in Flow flow) => IsFair ? flow : new Flow("", "", "");

    public void OnWaited(Ticket waiter)
    {
        TimeSpan wait = Clock.GetElapsedTime(waiter.QueuedAt);
        waiter.Origin.OnWaited(wait);
        Waits.Observe(wait.TotalSeconds);
        Maintenance.OnWaited(wait);
        Totals.Add(waiter.Flow, new FlowCost { Waited = wait });
    }

    public void OnRefused(in Flow flow)
    {
        Refusals.Add();
        Totals.Add(flow, new FlowCost { Refused = 1 });
    }
}
