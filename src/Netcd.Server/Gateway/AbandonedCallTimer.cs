namespace Netcd.Server.Gateway;

/// <summary>Cancels a call whose response has not begun a while after its client closed the connection.</summary>
/// <remarks>
/// A client that has left looks the same as one that has only closed its sending side, as <c>nc</c> does, and that one
/// still expects the response.
/// </remarks>
/// <param name="call">Cancels the call. It must outlive this object.</param>
/// <param name="closed">Signals that the client has closed its side.</param>
internal sealed class AbandonedCallTimer(CancellationTokenSource call, CancellationToken closed) : IDisposable
{
    /// <summary>This is longer than the default timeout of a request, so ordinary calls end first.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(8);

    private readonly CancellationTokenRegistration _onClosed =
        closed.UnsafeRegister(static call => ((CancellationTokenSource)call!).CancelAfter(Grace), call);

    /// <summary>Stops the timer. Call it when the response begins.</summary>
    public void Dispose()
    {
        _onClosed.Dispose();
        if (closed.IsCancellationRequested)
        {
            call.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }
}
