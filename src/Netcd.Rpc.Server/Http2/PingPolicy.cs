using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2.Frames;

namespace Netcd.Rpc.Http2;

/// <summary>How often a client may ping: the rules of grpc-go, which etcd's clients know. Under the connection's lock.</summary>
/// <param name="minInterval">Least time between pings of a client with open streams.</param>
/// <param name="clock">Clock of the timestamps.</param>
internal sealed class PingPolicy(TimeSpan minInterval, TimeProvider clock)
{
    private const int MaxStrikes = 2;

    // How often a client without open streams may ping.
    private static readonly TimeSpan IdleInterval = TimeSpan.FromHours(2);

    private long? _last;
    private int _strikes;
    private bool _isForgiven;

    /// <summary>The server has sent a part of a response: pings up to the next one are forgiven.</summary>
    public void ResponseSent() => _isForgiven = true;

    /// <summary>Counts a ping of the client.</summary>
    /// <exception cref="Http2ConnectionException">It was one too many.</exception>
    public void PingReceived(bool hasStreams)
    {
        if (IsTooEarly(hasStreams) && ++_strikes > MaxStrikes)
        {
            throw new Http2ConnectionException(Http2Error.EnhanceYourCalm, ProtocolErrorLog.TooManyPings);
        }
    }

    private bool IsTooEarly(bool hasStreams)
    {
        long now = clock.GetTimestamp();
        long? last = _last;
        _last = now;
        if (_isForgiven)
        {
            _isForgiven = false;
            _strikes = 0;
            return false;
        }

        return last is { } before && clock.GetElapsedTime(before, now) < (hasStreams ? minInterval : IdleInterval);
    }
}
