namespace Netcd.Server.Refusals;

/// <summary>Counts how often a refused call returns, which shows that it has nowhere else to go. Thread-safe.</summary>
/// <remarks>
/// A repeated call has the connection, the method, the request and the deadline of its first attempt. A client with a
/// healthy member among its endpoints succeeds there within a few attempts. Equal calls that share a deadline, or have
/// none, look like one call, so the result must never decide whether a write is safe.
/// </remarks>
internal sealed class ReturningCalls(TimeProvider clock)
{
    private const int MaxCalls = 10_000;

    // Separate calls with equal timeouts are taken for one during three steps, so only attempts after MinAge count.
    private static readonly TimeSpan DeadlineStep = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MinAge = TimeSpan.FromMilliseconds(200);

    // Before a call returns, it may have waited for a leader at each of the other members.
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly long _origin = clock.GetTimestamp();
    private Dictionary<Key, Attempts> _recent = [];
    private Dictionary<Key, Attempts> _older = [];
    private TimeSpan _recentSince;

    /// <summary>Counts an attempt.</summary>
    /// <param name="connection">The client's address and port.</param>
    /// <param name="path">The method.</param>
    /// <param name="requestHash">A hash of the request.</param>
    /// <param name="timeLeft">The time until the deadline, or null if the call has none.</param>
    /// <returns>How often the call has come back, without the attempts that may belong to other calls.</returns>
    public long Add(string connection, string path, int requestHash, TimeSpan? timeLeft)
    {
        lock (_gate)
        {
            TimeSpan now = clock.GetElapsedTime(_origin);
            if (now - _recentSince > Memory || _recent.Count >= MaxCalls)
            {
                (_older, _recent, _recentSince) = (now - _recentSince > 2 * Memory ? [] : _recent, [], now);
            }

            // The delay of the network varies, so the deadline of an attempt may fall into a neighboring step.
            var exact = new Key(connection, path, requestHash, (now + timeLeft)?.Ticks / DeadlineStep.Ticks);
            long? step = exact.Deadline;
            Key[] near = [exact, exact with { Deadline = step - 1 }, exact with { Deadline = step + 1 }];
            Key key = near.FirstOrDefault(each => _recent.ContainsKey(each) || _older.ContainsKey(each), exact);
            bool isKnown = _recent.TryGetValue(key, out Attempts known) || _older.TryGetValue(key, out known);
            known = isKnown ? known : new Attempts(now, 0);
            return (_recent[key] = known with { Late = known.Late + (now - known.First >= MinAge ? 1 : 0) }).Late;
        }
    }

    private readonly record struct Key(string Connection, string Path, int RequestHash, long? Deadline);

    private readonly record struct Attempts(TimeSpan First, long Late);
}
