using System.Collections.Concurrent;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Queues proposals for the Raft loop. While another turn is already certain, proposals accumulate without waking the
/// loop, so that a busy member handles them as one batch. The queue is bounded by the requests in flight.
/// <see cref="Add"/> is thread-safe, and the other members are for the Raft loop only.
/// </summary>
internal sealed class ProposalQueue
{
    private readonly ConcurrentQueue<Proposal> _waiting = new();
    private bool _turnIsSure;

    public bool IsEmpty => _waiting.IsEmpty;

    /// <summary>Adds a proposal.</summary>
    /// <returns>True if the caller must wake the loop.</returns>
    public bool Add(in Proposal proposal)
    {
        _waiting.Enqueue(proposal);

        // The full fences here and in BeginTaking prevent a lost wakeup. Either this thread sees that the loop has
        // started taking, or the loop sees the proposal.
        Interlocked.MemoryBarrier();
        return !Volatile.Read(ref _turnIsSure);
    }

    /// <summary>
    /// Signals that the loop is starting to take proposals. A later proposal may miss this turn, so it must wake the
    /// loop.
    /// </summary>
    public void BeginTaking()
    {
        Volatile.Write(ref _turnIsSure, false);
        Interlocked.MemoryBarrier();
    }

    public bool TryTake(out Proposal proposal) => _waiting.TryDequeue(out proposal);

    /// <summary>Ends a turn.</summary>
    /// <param name="nextIsSure">
    /// Whether another turn is certain to come soon enough that new proposals need not wake the loop.
    /// </param>
    public void EndTurn(bool nextIsSure) => Volatile.Write(ref _turnIsSure, nextIsSure);
}
