using System.Runtime.InteropServices;
using Netcd.Primitives;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>Bounds the memory of the requests that wait in all queues of a member. Thread-safe.</summary>
/// <remarks>Gates call <see cref="Add"/> under their locks, so this type never calls a gate under its own.</remarks>
/// <param name="limit">Returns the bytes that they may hold together.</param>
internal sealed class QueueMemory(Func<long> limit)
{
    private readonly List<FairGate> _gates = [];
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _bytesByClient = new(StringComparer.Ordinal);
    private readonly Dictionary<(FairGate Gate, string Client), long> _bytesByGateAndClient = [];
    private long _bytes;

    /// <summary>Adds a queue. All must be added before the first request.</summary>
    public void Register(FairGate gate) => _gates.Add(gate);

    /// <summary>Counts a request that starts to wait, or with negative bytes, one that stops.</summary>
    public void Add(FairGate gate, string client, long bytes)
    {
        lock (_lock)
        {
            _bytes += bytes;
            AddTo(_bytesByClient, client, bytes);
            AddTo(_bytesByGateAndClient, (gate, client), bytes);
        }
    }

    /// <summary>
    /// Refuses requests until the others fit. Each belongs to the client that holds the most memory in all queues
    /// together, and waits in the queue where that client holds the most. Call it without a gate's lock.
    /// </summary>
    /// <param name="newcomer">The client whose request arrived last, which loses a tie.</param>
    public void RefuseExcess(string newcomer)
    {
        while (FindExcess(newcomer) is var (gate, client))
        {
            // This fails only if the client's requests have just been taken, which changes the next choice.
            _ = gate.TryRefuse(client);
        }
    }

    private static void AddTo<TKey>(Dictionary<TKey, long> accounts, TKey key, long bytes)
        where TKey : notnull
    {
        long held = CollectionsMarshal.GetValueRefOrAddDefault(accounts, key, out _) += bytes;
        Invariant.That(held >= 0, "a client has released more queue memory than it held");
        if (held == 0)
        {
            accounts.Remove(key);
        }
    }

    private (FairGate Gate, string Client)? FindExcess(string newcomer)
    {
        long allowed = limit();
        lock (_lock)
        {
            if (_bytes <= allowed)
            {
                return null;
            }

            (string heaviest, long most) = _bytesByClient.MaxBy(static client => client.Value);
            return FullestGateOf(_bytesByClient.GetValueOrDefault(newcomer) == most ? newcomer : heaviest);
        }
    }

    private (FairGate Gate, string Client) FullestGateOf(string client) =>
        (_gates.MaxBy(gate => _bytesByGateAndClient.GetValueOrDefault((gate, client)))!, client);
}
