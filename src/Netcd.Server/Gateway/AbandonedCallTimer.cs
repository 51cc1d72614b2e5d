using Netcd.Core.Runtime.Scheduling;

namespace Netcd.Server.Gateway;

/// <summary>Cancels a call whose response has not begun a while after its client closed the connection.</summary>
/// <remarks>
/// A client that has left looks the same as one that has only closed its sending side, as <c>nc</c> does, and that one
/// still expects the response.
/// </remarks>
/// <param name="call">Cancels the call. It must outlive this object.</param>
/// <param name="closed">Signals that the client has closed its side.</param>
/// <param name="isWrite">Whether the call changes keys, leases or users.</param>
/// <param name="queued">
/// The time for which the request has waited. It counts, because a close cannot be seen behind an unread body.
/// </param>
/// <param name="logins">
/// The queue of logins, if the call is one. A backlog there ends the call immediately, because clients that give up and
/// try again would otherwise keep the processors busy with passwords that nobody waits for.
/// </param>
internal sealed class AbandonedCallTimer(
    CancellationTokenSource call, CancellationToken closed, bool isWrite, TimeSpan queued, ResourcePool? logins = null)
    : IDisposable
{
    /// <summary>This is longer than the default timeout of a request, so ordinary reads end first.</summary>
    private static readonly TimeSpan ReadGrace = TimeSpan.FromSeconds(8);

    /// <summary>An abandoned write that still waits could replace a value that its client has written since.</summary>
    private static readonly TimeSpan WriteGrace = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenRegistration _onClosed =
        closed.UnsafeRegister(_ => CancelAfter(call, GraceOf(isWrite, logins) - queued), null);

    /// <summary>Stops the timer. Call it when the response begins.</summary>
    public void Dispose()
    {
        _onClosed.Dispose();
        if (closed.IsCancellationRequested)
        {
            call.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }

    private static TimeSpan GraceOf(bool isWrite, ResourcePool? logins) =>
        logins?.Waiting > logins?.Capacity ? TimeSpan.Zero : isWrite ? WriteGrace : ReadGrace;

    private static void CancelAfter(CancellationTokenSource call, TimeSpan delay)
    {
        if (delay > TimeSpan.Zero)
        {
            call.CancelAfter(delay);
        }
        else
        {
            // Even a timer without a delay could fire after the request has been passed on.
            call.Cancel();
        }
    }
}
