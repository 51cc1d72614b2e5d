namespace Netcd.Core.Runtime.World;

/// <summary>
/// Bounded waits that stay in the caller's world. <c>Task.WaitAsync</c> continues on the thread pool when the task was made to
/// complete asynchronously, whatever scheduler the caller runs on, and so leaves a simulated world.
/// </summary>
internal static class TaskWaiting
{
    /// <summary>Waits for a task or a cancellation.</summary>
    /// <exception cref="OperationCanceledException">The cancellation came first.</exception>
    public static async Task WaitOrCancelAsync(this Task task, CancellationToken cancellation)
    {
        if (task.IsCompleted || !cancellation.CanBeCanceled)
        {
            await task;
            return;
        }

        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration registration = cancellation.Register(() => ended.TrySetCanceled(cancellation));
        _ = ForwardAsync(task, ended);
        await ended.Task;
        await task;
    }

    /// <summary>Waits for a task, but not longer than a limit.</summary>
    /// <remarks>With <c>isInline</c>, the caller continues on the thread of the task or the timer.</remarks>
    /// <returns>False when the time was over first.</returns>
    public static async Task<bool> WaitAtMostAsync(
        this Task task, TimeSpan limit, TimeProvider clock, bool isInline = false)
    {
        var ended = new TaskCompletionSource(
            isInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);
        using ITimer timer = clock.CreateTimer(static state => ((TaskCompletionSource)state!).TrySetResult(), ended, limit, Timeout.InfiniteTimeSpan);
        _ = ForwardAsync(task, ended);
        await ended.Task;
        if (!task.IsCompleted)
        {
            return false;
        }

        await task;
        return true;
    }

    /// <summary>Waits until a task or its alternative has ended, and passes on the exception of the task.</summary>
    public static async Task WaitOrAsync(this Task task, Task alternative)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = ForwardAsync(task, ended);
        _ = ForwardAsync(alternative, ended);
        await ended.Task;
        await (task.IsCompleted ? task : alternative);
    }

    /// <summary>Waits for any length of time. A single timer cannot wait longer than 49 days.</summary>
    public static async Task DelayAsync(this TimeProvider clock, TimeSpan time, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        for (TimeSpan longest = TimeSpan.FromDays(1); time > TimeSpan.Zero; time -= longest)
        {
            await Task.Delay(time < longest ? time : longest, clock, cancellation);
        }
    }

    /// <summary>Runs blocking work in the background, and passes its exception on.</summary>
    public static Task RunAsync(this IWorld world, string name, Action work) => world.RunAsync(name, () =>
    {
        work();
        return true;
    });

    /// <summary>Runs blocking work in the background, and returns its result or exception.</summary>
    public static Task<T> RunAsync<T>(this IWorld world, string name, Func<T> work)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        world.RunInBackground(name, () =>
        {
            try
            {
                result.SetResult(work());
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        });
        return result.Task;
    }

    private static async Task ForwardAsync(Task task, TaskCompletionSource ended)
    {
        try
        {
            await task;
        }
        catch (Exception) when (!ended.Task.IsCompleted)
        {
            // The waiter is still there and gets the exception, so this task must not report it a second time.
        }
        finally
        {
            ended.TrySetResult();
        }
    }
}
