namespace Netcd.Core.Runtime.Scheduling;

/// <summary>The cost of a flow's requests.</summary>
/// <param name="Worked">The time spent on its heavy work.</param>
/// <param name="Waited">The time that its requests spent in queues.</param>
/// <param name="Refused">The number of its requests that were refused.</param>
/// <param name="Requests">The number of its responses, including those on streams.</param>
/// <param name="Written">The bytes of its successful writes.</param>
/// <param name="Read">The bytes of its responses.</param>
/// <param name="Watches">The number of its open watches.</param>
internal readonly record struct FlowCost(
    TimeSpan Worked, TimeSpan Waited, long Refused, long Requests, long Written, long Read, long Watches)
{
    /// <summary>
    /// A rough total in microseconds of work, for ranking. Waiting does not count, because the victims of an overload
    /// wait too.
    /// </summary>
    public double Weight =>
        Worked.TotalMicroseconds + (10.0 * (Requests + Refused)) + (Written / 50.0) + (Read / 500.0) + Watches;

    public static FlowCost operator +(FlowCost a, FlowCost b) => new(
        a.Worked + b.Worked, a.Waited + b.Waited, a.Refused + b.Refused, a.Requests + b.Requests,
        a.Written + b.Written, a.Read + b.Read, a.Watches + b.Watches);
}
