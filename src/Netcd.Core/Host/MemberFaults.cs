using Netcd.Primitives;

namespace Netcd.Core.Host;

/// <summary>Keeps the first failure of a member, which can come before the member exists. Thread-safe.</summary>
/// <param name="judge">Returns the reason that the host sees, or null if no failure may end the process.</param>
internal sealed class MemberFaults(Func<Exception, Exception?> judge)
{
    private readonly TaskCompletionSource<Exception> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the first failure.</summary>
    public Task<Exception> First => _first.Task;

    /// <summary>Reports a failure.</summary>
    public void Report(Exception reason)
    {
        // Judging a failure can take a look at the files, and the disk may be its cause.
        if (DiskWait.DelaysOthers)
        {
            _ = ReportElsewhereAsync(reason);
        }
        else if (judge(reason) is { } explained)
        {
            _first.TrySetResult(explained);
        }
    }

    private async Task ReportElsewhereAsync(Exception reason)
    {
        await Task.Yield();
        try
        {
            Report(reason);
        }
        catch (Exception e)
        {
            _first.TrySetResult(new AggregateException(reason, e));
        }
    }
}
