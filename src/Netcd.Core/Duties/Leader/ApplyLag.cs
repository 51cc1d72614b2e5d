namespace Netcd.Core.Duties.Leader;

/// <summary>Decides from one sample per tick whether a leader is too slow to serve leases. Not thread-safe.</summary>
internal sealed class ApplyLag
{
    /// <summary>The ticks after which a leader lags. They take less than the second that a renewal waits.</summary>
    public const int LimitTicks = 4;

    private const int MassDeletionKeys = 1000;

    private ulong _lastApplied;
    private long _lastKeys;
    private int _lateTicks;
    private bool _hasDelayedRenewal;
    private bool _isDeleting;

    /// <summary>The committed index that the leader must apply next.</summary>
    public ulong Awaited { get; private set; }

    /// <summary>The number of ticks for which the leader has had work and has made no progress.</summary>
    public int StuckTicks { get; private set; }

    public bool IsLagging => _lateTicks >= LimitTicks && !IsHarmless;

    // A mass deletion takes just as long on every member, and it endangers no lease while renewals are answered.
    private bool IsHarmless => _isDeleting && StuckTicks < LimitTicks && !_hasDelayedRenewal;

    /// <summary>Takes the sample of a tick.</summary>
    /// <param name="applied">The applied index.</param>
    /// <param name="committed">The commit index.</param>
    /// <param name="keys">The number of live keys, which also changes while one entry is applied.</param>
    /// <param name="isRenewalWaiting">Whether a renewal is waiting at the leader.</param>
    public void Observe(ulong applied, ulong committed, long keys, bool isRenewalWaiting)
    {
        bool isLate = applied < Awaited;
        Awaited = isLate ? Awaited : committed;
        _lateTicks = isLate ? _lateTicks + 1 : 0;
        StuckTicks = isLate && applied == _lastApplied && keys == _lastKeys ? StuckTicks + 1 : 0;
        _isDeleting = (isLate && _isDeleting) || _lastKeys - keys >= MassDeletionKeys;
        _hasDelayedRenewal = (isLate && _hasDelayedRenewal) || isRenewalWaiting;
        (_lastApplied, _lastKeys) = (applied, keys);
    }
}
