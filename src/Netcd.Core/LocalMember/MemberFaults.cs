namespace Netcd.Core.LocalMember;

/// <summary>Keeps the first failure of a member, which can come before the member exists. Thread-safe.</summary>
internal sealed class MemberFaults
{
    private readonly TaskCompletionSource<Exception> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the first failure.</summary>
    public Task<Exception> First => _first.Task;

    /// <summary>Turns a failure into the reason that the host sees.</summary>
    public Func<Exception, Exception> Explain { get; set; } = static reason => reason;

    /// <summary>Reports a failure.</summary>
    public void Report(Exception reason) => _first.TrySetResult(Explain(reason));
}
