using Netcd.Primitives;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Remembers which forwarded proposals the leader has appended in its term, so that a follower can send a proposal
/// again after a connection broke. If it cannot tell whether a proposal is new, it refuses it. Raft loop only.
/// </summary>
internal sealed class ProposalDeduplicator
{
    private const int MaxSenders = 64;
    private const int WindowBits = 1 << 16;

    private readonly Dictionary<ulong, Window> _senders = [];
    private ulong _term;

    /// <summary>Returns whether a proposal is certain not to be in the log, as far as its identity tells.</summary>
    public bool IsNew(ProposalIdentity identity, ulong term)
    {
        if (term != _term)
        {
            _term = term;
            _senders.Clear();
        }

        // A window is never dropped within a term. Senders beyond the limit get none, and only their originals count.
        return _senders.TryGetValue(identity.Sender, out Window? window)
            ? window.IsNew(identity.Sequence)
            : !identity.IsCopy || _senders.Count < MaxSenders;
    }

    /// <summary>Records that a proposal for which <see cref="IsNew"/> was true is in the log.</summary>
    public void OnAppended(ProposalIdentity identity)
    {
        if (!_senders.TryGetValue(identity.Sender, out Window? window) && _senders.Count < MaxSenders)
        {
            _senders[identity.Sender] = window = new Window();
        }

        window?.Add(identity.Sequence);
    }

    /// <summary>A ring with one bit for each of the most recent sequence numbers.</summary>
    private sealed class Window
    {
        private readonly System.Collections.BitArray _seen = new(WindowBits);
        private ulong _highest;

        public bool IsNew(ulong sequence) =>
            sequence > _highest || (_highest - sequence < WindowBits && !_seen[Slot(sequence)]);

        public void Add(ulong sequence)
        {
            Invariant.That(IsNew(sequence), "the second copy of a proposal was appended");
            for (ulong gap = 1; sequence > _highest && gap <= Math.Min(sequence - _highest, WindowBits); gap++)
            {
                _seen[Slot(_highest + gap)] = false;
            }

            _highest = Math.Max(_highest, sequence);
            _seen[Slot(sequence)] = true;
        }

        private static int Slot(ulong sequence) => (int)(sequence % WindowBits);
    }
}
