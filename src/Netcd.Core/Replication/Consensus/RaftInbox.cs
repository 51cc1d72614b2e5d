using System.Collections.Concurrent;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Holds the work for the Raft loop. Any thread adds to it, and only the Raft loop takes from it.</summary>
internal sealed class RaftInbox
{
    // Further messages from peers are dropped. Raft repeats those that matter.
    private const int MaxWaitingMessages = 4096;

    private readonly ConcurrentQueue<Message> _messages = new();
    private int _waitingMessages;

    /// <summary>The proposals of this member's callers.</summary>
    public ProposalQueue Proposals { get; } = new();

    /// <summary>The storage-append messages that are durable. Raft bounds how many are in flight.</summary>
    public ConcurrentQueue<Message> Persisted { get; } = new();

    /// <summary>The storage-apply messages that are applied. Raft bounds how many are in flight.</summary>
    public ConcurrentQueue<Message> Applied { get; } = new();

    /// <summary>The actions to run on the Raft loop.</summary>
    public ConcurrentQueue<Action<RawNode>> Commands { get; } = new();

    /// <summary>Adds a message from a peer, or returns false if too many wait.</summary>
    public bool TryAddMessage(in Message message)
    {
        if (Interlocked.Increment(ref _waitingMessages) > MaxWaitingMessages)
        {
            Interlocked.Decrement(ref _waitingMessages);
            return false;
        }

        _messages.Enqueue(message);
        return true;
    }

    /// <summary>Takes the oldest message from a peer, or returns false if none waits.</summary>
    public bool TryTakeMessage(out Message message)
    {
        if (!_messages.TryDequeue(out message))
        {
            return false;
        }

        Interlocked.Decrement(ref _waitingMessages);
        return true;
    }
}
