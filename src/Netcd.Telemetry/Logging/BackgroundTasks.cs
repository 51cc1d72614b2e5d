namespace Netcd.Telemetry.Logging;

/// <summary>Reports failures of tasks that no caller awaits, or that are awaited only at shutdown.</summary>
internal static class BackgroundTasks
{
    /// <summary>Logs an error as soon as the task fails. A task that is canceled is not reported.</summary>
    /// <param name="task">The running task.</param>
    /// <param name="log">Receives the error.</param>
    /// <param name="name">Names the task in the log.</param>
    /// <returns>The same task, so awaiting it still throws.</returns>
    public static Task Observe(this Task task, ILog log, string name)
    {
        task.GetAwaiter().OnCompleted(() =>
        {
            if (task.Exception is { } failure)
            {
                Report(failure, log, name);
            }
        });
        return task;
    }

    /// <summary>
    /// Logs an error for every failed task of this process that is discarded without <see cref="Observe"/>. The runtime
    /// finds such a task only at a garbage collection. Call this once, and only from a program that owns its process.
    /// </summary>
    public static void ObserveDiscarded(ILog log) =>
        TaskScheduler.UnobservedTaskException += (_, e) => Report(e.Exception, log, "unknown");

    /// <summary>Logs an error for a task that catches its own unexpected exception.</summary>
    /// <param name="failure">The exception.</param>
    /// <param name="log">Receives the error.</param>
    /// <param name="name">Names the task in the log.</param>
    public static void Report(Exception failure, ILog log, string name)
    {
        Exception cause = failure is AggregateException { InnerException: { } inner } ? inner : failure;
        log.Error(
            "a background task failed", [("task", name), ("error", cause.Message), ("stacktrace", cause.ToString())]);
    }
}
