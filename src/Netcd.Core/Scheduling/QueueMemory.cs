using System.Runtime.InteropServices;
using Netcd.Primitives;

namespace Netcd.Core.Scheduling;

/// <summary>Bounds the memory of the requests that wait in all queues of a member. Thread-safe.</summary>
/// <remarks>Gates call <see cref="Add"/> under their locks, so this type never calls a gate under its own.</remarks>
/// <param name="limit">Returns the bytes that they may hold together.</param>
internal sealed class QueueMemory(Func<long> limit)
{
    private readonly List<FairGate> _gates = [];
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _bytesByClient = new(StringComparer.Ordinal);
    private long _bytes;

    /// <summary>Adds a queue. All must be added before the first request.</summary>
    public void Register(FairGate gate) => _gates.Add(gate);

    /// <summary>Counts a request that starts to wait, or with negative bytes, one that stops.</summary>
    public void Add(string client, long bytes)
    {
        lock (_lock)
        {
            _bytes += bytes;
            long held = CollectionsMarshal.GetValueRefOrAddDefault(_bytesByClient, client, out _) += bytes;
            Invariant.That(held >= 0, "a client has released more queue memory than it held");
            if (held == 0)
            {
                _bytesByClient.Remove(client);
            }
        }
    }

    /// <summary>
    /// Refuses requests of the client that holds the most in all queues together, until the others fit. Call it without
    /// a gate's lock.
    /// </summary>
    /// <param name="newcomer">The client whose request arrived last, which loses a tie.</param>
    public void RefuseExcess(string newcomer)
    {
        while (FindClientToRefuse(newcomer) is { } client)
        {
            // This fails only if the client's requests have just been taken, which changes the next choice.
            _ = LongestQueueOf(client).TryRefuse(client);
        }
    }

    private FairGate LongestQueueOf(string client) => _gates.MaxBy(gate => gate.CountOf(client))!;

    private string? FindClientToRefuse(string newcomer)
    {
        long allowed = limit();
        lock (_lock)
        {
            if (_bytes <= allowed)
            {
                return null;
            }

            (string heaviest, long most) = _bytesByClient.MaxBy(static client => client.Value);
            return _bytesByClient.GetValueOrDefault(newcomer) == most ? newcomer : heaviest;
        }
    }
}
