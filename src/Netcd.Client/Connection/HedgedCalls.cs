using Netcd.Rpc;

namespace Netcd.Client.Connection;

/// <summary>
/// Sends a slow call to other members too, and takes the first response. A frozen member holds a request until its
/// connection times out, and a follower holds a request that it forwarded to a dead leader.
/// </summary>
internal static class HedgedCalls
{
    /// <summary>How long the first member has for its answer.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(500);

    /// <summary>Makes a call that may be carried out several times.</summary>
    /// <param name="call">Makes it, at the next member in turn.</param>
    /// <param name="prepare">Gives each of these calls its own record.</param>
    /// <param name="isSmall">False: others are asked only while the member answers nobody at all, so that what takes long is not done several times.</param>
    /// <param name="clock">The client's clock.</param>
    /// <param name="cancellation">Gives up.</param>
    public static async Task<T> RunAsync<T>(
        Func<CallAttempts, CancellationToken, Task<T>> call, Func<CallAttempts> prepare, bool isSmall, TimeProvider clock, CancellationToken cancellation)
    {
        // Nearly all calls end here, so they pay for nothing else. A first call that is overtaken ends by its own limit.
        CallAttempts attempts = prepare();
        Task<T> first = call(attempts, cancellation);
        try
        {
            return await first.WaitAsync(Delay, clock).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The answer may have come at the same moment.
            CallAttempts latest = attempts;

            // A call that is backing off will try the next member by itself.
            return await (first.IsCompleted
                ? first
                : AskOthersAsync(
                    first,
                    stop => call(latest = prepare(), stop),
                    () => !latest.IsBackingOff && (isSmall || attempts.MeetsSilence),
                    clock,
                    cancellation)).ConfigureAwait(false);
        }
    }

    private static async Task<T> AskOthersAsync<T>(
        Task<T> first, Func<CancellationToken, Task<T>> call, Func<bool> mayAsk, TimeProvider clock, CancellationToken cancellation)
    {
        using var rest = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task<T>> running = [first];
        Task pause = Task.CompletedTask;
        TimeSpan delay = Delay;
        try
        {
            while (true)
            {
                if (pause.IsCompleted)
                {
                    if (mayAsk())
                    {
                        running.Add(call(rest.Token));
                        delay *= 2;
                    }

                    pause = Task.Delay(delay, clock, rest.Token);
                }

                await Task.WhenAny([.. running, pause]).ConfigureAwait(false);
                if (running.Find(static task => task.IsCompleted) is { } ended)
                {
                    running.Remove(ended);
                    if (running.Count == 0 || ended.Exception?.InnerException is not RpcException e || CallReport.IsRefusal(e) || e.Code == RpcStatusCode.DeadlineExceeded)
                    {
                        return await ended.ConfigureAwait(false);
                    }
                }
            }
        }
        finally
        {
            await rest.CancelAsync().ConfigureAwait(false);
            foreach (Task<T> overtaken in running)
            {
                // Nobody waits for how it ends.
                _ = overtaken.ContinueWith(static task => task.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
            }
        }
    }
}
