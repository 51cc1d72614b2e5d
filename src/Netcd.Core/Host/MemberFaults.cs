using Netcd.Primitives;

namespace Netcd.Core.Host;

/// <summary>Keeps the first failure of a member, which can come before the member exists. Thread-safe.</summary>
internal sealed class MemberFaults
{
    private readonly TaskCompletionSource<Exception> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the first failure.</summary>
    public Task<Exception> First => _first.Task;

    /// <summary>Turns a failure into the reason that the host sees. It is null until the member exists.</summary>
    public Func<Exception, Exception>? Explain { get; set; }

    /// <summary>
    /// Returns whether the process holds the only copy of the data, so that no failure may end it. It is null until the
    /// member exists.
    /// </summary>
    public Func<bool>? HoldsLastCopy { get; set; }

    /// <summary>Reports a failure.</summary>
    public void Report(Exception reason)
    {
        // Judging a failure can take a look at the files, and the disk may be its cause.
        if (DiskWait.DelaysOthers)
        {
            _ = ReportElsewhereAsync(reason);
        }
        else if (HoldsLastCopy?.Invoke() != true)
        {
            _first.TrySetResult(Explain?.Invoke(reason) ?? reason);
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
