namespace Netcd.Core.Scheduling;

/// <summary>The cost of a flow's requests.</summary>
/// <param name="Worked">The time spent on its heavy work.</param>
/// <param name="Waited">The time that its requests spent in queues.</param>
/// <param name="Refused">The number of its requests that were refused.</param>
internal readonly record struct FlowCost(TimeSpan Worked, TimeSpan Waited, long Refused)
{
    public static FlowCost operator +(FlowCost left, FlowCost right) =>
        new(left.Worked + right.Worked, left.Waited + right.Waited, left.Refused + right.Refused);
}
