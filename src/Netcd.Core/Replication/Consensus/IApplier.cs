using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// The replicated state machine, which receives committed entries and snapshots. Its methods are called on the Raft
/// loop and must not block.
/// </summary>
internal interface IApplier
{
    /// <summary>
    /// Queues a storage-apply message with committed entries. Once they are applied, the message must be passed to
    /// <see cref="RaftLoop.OnApplied"/>.
    /// </summary>
    void Apply(in Message committed);

    /// <summary>
    /// Queues a received snapshot that is already durable. It supersedes everything that was passed to
    /// <see cref="Apply"/> before.
    /// </summary>
    void Install(Snapshot snapshot);

    /// <summary>Queues Raft's request to send a snapshot to a lagging member.</summary>
    /// <returns>False if too many snapshots are in progress. Raft then asks again later.</returns>
    bool TrySendSnapshot(in Message request);
}
