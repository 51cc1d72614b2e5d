using Netcd.Rpc.Http2;
using Netcd.Rpc.Timing;

namespace Netcd.Rpc.Calls;

/// <summary>
/// When a call ends and by whom: its handler, its deadline, an abort from outside, or the client. Whoever moves the phase to its end writes
/// the status, so there is exactly one. Thread-safe.
/// </summary>
internal sealed class CallLifetime(RpcCall call, Http2Stream stream, CallSettings settings) : DeadlineEntry
{
    /// <summary>
    /// How long after its deadline a call is ended. Clients end it themselves, and some report it as another error when the server's
    /// answer comes at that very moment; this is for those that do not.
    /// </summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(250);

    private int _phase = CallPhase.Ended;
    private State _state;

    /// <summary>Whether the status is written or being written: nothing else is sent.</summary>
    public bool IsOver => Volatile.Read(ref _phase) >= CallPhase.Ending;

    /// <summary>What ended the call before its handler; null: nothing.</summary>
    public AbortReason? EndedBy => Volatile.Read(ref _state.EndedBy);

    public bool HasDeadline => _state.Deadline != 0;

    /// <summary>Time left until the deadline, at least zero; <see cref="Timeout.InfiniteTimeSpan"/> without a deadline.</summary>
    public TimeSpan TimeRemaining
    {
        get
        {
            if (!HasDeadline)
            {
                return Timeout.InfiniteTimeSpan;
            }

            TimeSpan left = settings.Clock.GetElapsedTime(settings.Clock.GetTimestamp(), _state.Deadline);
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    /// <summary>Cancelled when the call ends before its handler, or the client leaves. Made at the first use.</summary>
    public CancellationToken Cancellation
    {
        get
        {
            if (_state.Cancellation is { } made)
            {
                return made.Token;
            }

            var fresh = new CancellationTokenSource();
            if (Interlocked.CompareExchange(ref _state.Cancellation, fresh, null) is { } other)
            {
                return other.Token;
            }

            if (IsOver || stream.IsOver)
            {
                fresh.Cancel();
            }

            return fresh.Token;
        }
    }

    /// <summary>Begins the next call.</summary>
    public void Reset()
    {
        _state = default;
        Volatile.Write(ref _phase, CallPhase.Open);
    }

    /// <summary>Ends the call when this much of the server's clock has passed since a timestamp. A time beyond the clock's range is none.</summary>
    public void StartDeadline(long began, TimeSpan timeout)
    {
        double ticks = timeout.TotalSeconds * settings.Clock.TimestampFrequency;
        if (ticks < (long.MaxValue / 2) - began)
        {
            _state.Deadline = began + (long)ticks;
            settings.Deadlines.Add(this, _state.Deadline + (long)(Grace.TotalSeconds * settings.Clock.TimestampFrequency));
        }
    }

    /// <inheritdoc/>
    public override void Fire() => Abort(new RpcStatus(RpcStatusCode.DeadlineExceeded, "context deadline exceeded"));

    /// <summary>Claims the response for the handler, to be followed by <see cref="Leave"/>.</summary>
    /// <returns>False when the call is over: the caller drops what it wanted to write.</returns>
    public bool TryEnter()
    {
        int before = Interlocked.CompareExchange(ref _phase, CallPhase.Busy, CallPhase.Open);
        return before switch
        {
            CallPhase.Open => true,
            CallPhase.Busy => throw new InvalidOperationException("two tasks write to one call, or EndMessage is missing"),
            _ => false,
        };
    }

    /// <summary>Gives the response back. If the call was aborted meanwhile, it ends here.</summary>
    public void Leave()
    {
        Interlocked.Exchange(ref _phase, CallPhase.Open);
        if (Volatile.Read(ref _state.PendingEnd) is { } reason)
        {
            TryEnd(reason);
        }
    }

    /// <summary>Ends the call now, unless it is over.</summary>
    public void Abort(RpcStatus status, bool endsConnection = false)
    {
        var reason = new AbortReason(status) { EndsConnection = endsConnection };
        if (!TryEnd(reason))
        {
            // The handler is inside of a message. It ends the call when it leaves; if it has just left, the second attempt does.
            Interlocked.CompareExchange(ref _state.PendingEnd, reason, null);
            TryEnd(reason);
        }
    }

    /// <summary>Ends the call for a writer that has failed, possibly in the middle of a message that is not sent.</summary>
    public void AbortForWriter(RpcStatus status)
    {
        Interlocked.CompareExchange(ref _phase, CallPhase.Open, CallPhase.Busy);
        Abort(status);
    }

    /// <summary>Cancels the token, if there is one. Callbacks run elsewhere.</summary>
    public void Cancel() => _ = Volatile.Read(ref _state.Cancellation)?.CancelAsync();

    /// <summary>The handler is done: claims the end for it, or waits until another thread has written the status.</summary>
    /// <returns>Whether the caller writes the status.</returns>
    public bool TryFinish()
    {
        switch (Interlocked.CompareExchange(ref _phase, CallPhase.Ended, CallPhase.Open))
        {
            case CallPhase.Open:
                return true;
            case CallPhase.Busy:
                // The handler left in the middle of a message, by an exception: nothing of it was sent, or the stream is reset.
                Volatile.Write(ref _phase, CallPhase.Ended);
                return true;
            default:
                // The stream must not be given back before the other thread is done with it.
                var wait = new SpinWait();
                while (Volatile.Read(ref _phase) != CallPhase.Ended)
                {
                    wait.SpinOnce();
                }

                return false;
        }
    }

    /// <summary>Lets go of the deadline.</summary>
    /// <returns>Whether nobody else may still know the call.</returns>
    public bool StopDeadline() => !HasDeadline || settings.Deadlines.Remove(this);

    /// <summary>What code gets that goes on with a call that is over.</summary>
    public OperationCanceledException OverException() => new("the call is over", Cancellation);

    private bool TryEnd(AbortReason reason)
    {
        if (Interlocked.CompareExchange(ref _phase, CallPhase.Ending, CallPhase.Open) != CallPhase.Open)
        {
            return false;
        }

        Volatile.Write(ref _state.EndedBy, reason);
        try
        {
            call.AbortResponse(reason);

            // Tokens first, so that whoever wakes up finds its token cancelled. Callbacks run elsewhere: one of them may be the rest of
            // the handler, whose end waits for this method.
            Cancel();
            stream.Input.CancelPendingRead();
        }
        finally
        {
            Volatile.Write(ref _phase, CallPhase.Ended);
        }

        return true;
    }

    /// <summary>What one call leaves behind, gone with <see cref="Reset"/>.</summary>
    private struct State
    {
        public AbortReason? EndedBy;
        public AbortReason? PendingEnd;
        public CancellationTokenSource? Cancellation;
        public long Deadline;
    }
}
