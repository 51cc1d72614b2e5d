namespace Netcd.Core.Scheduling;

/// <summary>
/// Decides how many calls a <see cref="ReconnectStorm"/> releases, so that its queue of handshakes stays short but
/// never runs empty. Not thread-safe.
/// </summary>
/// <remarks>
/// A released client reconnects only after a few round trips, and the wait of the oldest handshake shows that even
/// later. Calls are therefore released as fast as handshakes begin, with a correction for the length of the queue.
/// </remarks>
internal sealed class ReleaseRate(int waiting)
{
    /// <summary>A stronger correction makes the queue oscillate if the clients are distant.</summary>
    private const double Gain = 0.5;

    /// <summary>
    /// Calls are first released at three times this wait, which must be less than
    /// <see cref="HandshakeQueue.StormWait"/>. Otherwise, their new handshakes would overtake that of a neighbor.
    /// </summary>
    private static readonly TimeSpan TargetWait = TimeSpan.FromMilliseconds(40);

    private TimeSpan _decidedAt;
    private int _waiting = waiting;
    private double _begunInTargetWait;
    private double _credit;
    private int _idleRounds;

    public void OnHandshake() => _waiting++;

    /// <summary>Returns the number of calls to release now. Call it every few milliseconds.</summary>
    /// <param name="now">The age of the storm.</param>
    /// <param name="waiting">The number of handshakes that have not begun.</param>
    public int Next(TimeSpan now, int waiting)
    {
        int begun = Math.Max(0, _waiting - waiting);
        _begunInTargetWait = (_begunInTargetWait * Math.Exp((_decidedAt - now) / TargetWait)) + begun;
        (_decidedAt, _waiting) = (now, waiting);
        double fullness = waiting / Math.Max(1, _begunInTargetWait);
        _credit = (_credit % 1) + (begun * Math.Max(0, 1 + (Gain * (1 - fullness))));

        // Clients that keep their connections cause no further handshakes, and their calls must not wait for any.
        _idleRounds = waiting == 0 ? _idleRounds + 1 : 0;
        return (int)_credit + _idleRounds;
    }
}
