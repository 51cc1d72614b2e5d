namespace Netcd.Client.Connection;

/// <summary>
/// What the calls that need a quorum have shown about one member. Other responses do not count, because a member that
/// is cut off from its peers still serves its status and serializable reads. Thread-safe.
/// </summary>
internal sealed class QuorumEvidence(TimeProvider clock)
{
    // A client that writes rarely would otherwise lose a write to each member that has frozen in the meantime.
    private static readonly TimeSpan Validity = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private (long At, int Connection)? _confirmed;
    private long _waitingSince;
    private int _pending;
    private bool _hasFailed;

    /// <summary>Whether a call has failed since the last success, or the pending calls are overdue.</summary>
    public bool IsSuspect
    {
        get
        {
            lock (_gate)
            {
                return _hasFailed || (_pending > 0 && clock.GetElapsedTime(_waitingSince) > HedgedCalls.Delay);
            }
        }
    }

    /// <summary>Returns whether a call has recently succeeded on this connection, with no failure since.</summary>
    public bool Confirms(int connection)
    {
        lock (_gate)
        {
            return !IsSuspect && _confirmed is { } last && last.Connection == connection
                && clock.GetElapsedTime(last.At) < Validity;
        }
    }

    /// <summary>Records the start of a call.</summary>
    public void Begin()
    {
        lock (_gate)
        {
            _waitingSince = _pending++ == 0 ? clock.GetTimestamp() : _waitingSince;
        }
    }

    /// <summary>Records the end of a call, whatever its result.</summary>
    public void End()
    {
        lock (_gate)
        {
            _pending--;
        }
    }

    /// <summary>Records a success.</summary>
    public void Confirm(int connection)
    {
        lock (_gate)
        {
            _waitingSince = clock.GetTimestamp();
            (_confirmed, _hasFailed) = ((_waitingSince, connection), false);
        }
    }

    /// <summary>Records a failure of any call or stream that may be the member's fault.</summary>
    public void Suspect()
    {
        lock (_gate)
        {
            _hasFailed = true;
        }
    }
}
