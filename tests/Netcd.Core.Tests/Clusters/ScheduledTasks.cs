namespace Netcd.Core.Tests.Clusters;

/// <summary>
/// Replaces <c>AsTask</c> in simulated time. That method completes the task of a proposal on the thread pool, and the
/// schedule would run on for a random number of events until the test sees the result.
/// </summary>
internal static class ScheduledTasks
{
    /// <summary>Returns a task that completes in step with the schedule.</summary>
    public static async Task<T> InStep<T>(this ValueTask<T> work) => await work;
}
