using Netcd.Primitives;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Tracks this member's applied index and the callers that wait for it to advance. Thread-safe.</summary>
internal sealed class AppliedIndex
{
    private readonly Lock _gate = new();
    private readonly PriorityQueue<Action, ulong> _waiting = new();
    private ulong _value;
    private volatile bool _isOvertaken;

    /// <summary>Creates the index at the position of the snapshot the member starts from.</summary>
    public AppliedIndex(ulong value) => _value = value;

    /// <summary>Index of the last applied entry.</summary>
    public ulong Value => Volatile.Read(ref _value);

    /// <summary>Whether clients can see a part of an entry after <see cref="Value"/>, but not its keys.</summary>
    internal bool IsOvertaken => _isOvertaken;

    /// <summary>Sets <see cref="IsOvertaken"/> until the index advances. Apply loop only.</summary>
    internal void Overtake() => _isOvertaken = true;

    /// <summary>
    /// Runs an action once <paramref name="index"/> is applied. It runs immediately if that is already the case, and
    /// otherwise on the apply loop.
    /// </summary>
    public void WhenReached(ulong index, Action action)
    {
        lock (_gate)
        {
            if (_value < index)
            {
                _waiting.Enqueue(action, index);
                return;
            }
        }

        action();
    }

    /// <summary>
    /// Advances the index and runs the waiting actions. The applied changes must already be visible to readers. Apply
    /// loop only.
    /// </summary>
    public void Advance(ulong index)
    {
        lock (_gate)
        {
            Invariant.That(index >= _value, "the applied index has decreased");
            Volatile.Write(ref _value, index);
            _isOvertaken = false;
        }

        while (TryTakeReached(index, out Action? action))
        {
            action();
        }
    }

    private bool TryTakeReached(ulong index, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Action? action)
    {
        lock (_gate)
        {
            if (_waiting.TryPeek(out action, out ulong wanted) && wanted <= index)
            {
                _waiting.Dequeue();
                return true;
            }

            return false;
        }
    }
}
