namespace Netcd.Server.Refusals;

/// <summary>Recognizes a refused call that keeps returning, as its client has no other member. Thread-safe.</summary>
/// <remarks>
/// A repeated call has the connection, the method and the deadline of the first attempt. A client with a healthy member
/// among its endpoints succeeds there within a few attempts, and its next call has a later deadline. Frequent calls
/// that share a deadline, or have none, look like one call, so the answer must never decide whether a write is safe.
/// </remarks>
/// <param name="limit">For how long a call must have been returning.</param>
/// <param name="clock">The time.</param>
internal sealed class ReturningCalls(TimeSpan limit, TimeProvider clock)
{
    private const int MaxCalls = 10_000;
    private const int MinAttempts = 16;

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan DeadlinePrecision = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly long _origin = clock.GetTimestamp();
    private Dictionary<(string, string, long), Attempts> _recent = [];
    private Dictionary<(string, string, long), Attempts> _older = [];
    private TimeSpan _recentSince;

    /// <summary>Counts an attempt.</summary>
    /// <param name="connection">The client's address and port.</param>
    /// <param name="path">The method.</param>
    /// <param name="timeLeft">The time until the deadline, or null if the call has none.</param>
    /// <returns>Whether the call has reached the limit. Its count then begins again.</returns>
    public bool Add(string connection, string path, TimeSpan? timeLeft)
    {
        lock (_gate)
        {
            TimeSpan now = clock.GetElapsedTime(_origin);
            if (now - _recentSince > LongestPause || _recent.Count >= MaxCalls)
            {
                (_older, _recent, _recentSince) = (_recent, [], now);
            }

            (string, string, long) key = (connection, path, (now + timeLeft)?.Ticks / DeadlinePrecision.Ticks ?? -1);
            bool isKnown = _recent.TryGetValue(key, out Attempts known) || _older.TryGetValue(key, out known);
            Attempts attempts = isKnown && now - known.Last <= LongestPause
                ? known with { Last = now, Count = known.Count + 1 }
                : new Attempts(now, now, 1);
            bool hasReachedLimit = attempts.Count >= MinAttempts && now - attempts.First >= limit;
            _recent[key] = hasReachedLimit ? new Attempts(now, now, 0) : attempts;
            return hasReachedLimit;
        }
    }

    private readonly record struct Attempts(TimeSpan First, TimeSpan Last, int Count);
}
