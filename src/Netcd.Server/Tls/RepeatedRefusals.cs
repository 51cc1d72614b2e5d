namespace Netcd.Server.Tls;

/// <summary>Remembers the clients that are refused again and again. Thread-safe.</summary>
/// <param name="clock">The clock.</param>
/// <param name="minAttempts">The number of refusals that sets a program apart from a person's mistake.</param>
/// <param name="minDuration">The time that those refusals must span.</param>
internal sealed class RepeatedRefusals(TimeProvider clock, int minAttempts, TimeSpan minDuration)
{
    // Anyone who can connect adds an entry.
    private const int MaxClients = 20;

    // A program tries again at least every two minutes if it uses gRPC.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(150);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Name, string Address), Attempts> _clients = [];

    /// <summary>Returns the clients that are locked out, each with the last reason.</summary>
    public (string Name, string Address, string Reason)[] List()
    {
        lock (_gate)
        {
            return
            [
                .. _clients.Where(it => it.Value.Count >= minAttempts && IsRecent(it.Value)
                        && clock.GetElapsedTime(it.Value.First, it.Value.Last) >= minDuration)
                    .Select(static it => (it.Key.Name, it.Key.Address, it.Value.Reason)),
            ];
        }
    }

    public void Add((string Name, string Address) client, string reason)
    {
        long now = clock.GetTimestamp();
        lock (_gate)
        {
            if (!_clients.Remove(client, out Attempts? known) && _clients.Count >= MaxClients)
            {
                _clients.Remove(_clients.MinBy(it => (IsRecent(it.Value), it.Value.Count)).Key);
            }

            _clients[client] = known is not null && IsRecent(known)
                ? new(known.First, now, known.Count + 1, reason)
                : new(now, now, 1, reason);
        }
    }

    public void Remove((string Name, string Address) client)
    {
        lock (_gate)
        {
            _clients.Remove(client);
        }
    }

    private bool IsRecent(Attempts attempts) => clock.GetElapsedTime(attempts.Last) < Lifetime;

    private sealed record Attempts(long First, long Last, long Count, string Reason);
}
