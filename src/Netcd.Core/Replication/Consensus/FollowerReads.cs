using Netcd.Primitives;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Lets the leader confirm a follower's read without a round of heartbeats. Raft loop only.</summary>
/// <remarks>
/// Invariant: a read index is returned only if every member of a quorum was in the leader's term at some time after the
/// read began. The follower's request shows that for the follower, and the leader knows it of itself. failover.md has
/// the proof.
/// </remarks>
internal static class FollowerReads
{
    /// <summary>Adds this member's term to its own request. A request that it passes on stays unchanged.</summary>
    public static Message Stamp(RawNode node, in Message request) =>
        request.From == node.BasicStatus.Id ? MessageHints.WithReaderTerm(request, node.Term) : request;

    /// <summary>Returns the response to a request, or null if Raft must confirm it with heartbeats.</summary>
    public static Message? TryConfirm(RawNode node, in Message request)
    {
        bool isOfThisTerm = node.Leads(MessageHints.ReaderTermOf(request));
        bool knowsCommitIndex = node.HasCommittedInTerm;
        bool isQuorum = node.FormsQuorumWith(request.From);
        if (!isOfThisTerm || !knowsCommitIndex || !isQuorum)
        {
            return null;
        }

        BasicStatus status = node.BasicStatus;
        Invariant.That(status.SoftState.Lead == status.Id, "a member that does not lead confirmed a read");
        Invariant.That(request.From != status.Id, "the leader counted itself twice for a read");
        Invariant.That(node.LastEntry.Term == MessageHints.ReaderTermOf(request), "a read belongs to another term");
        return new Message
        {
            Type = MessageType.MsgReadIndexResp,
            From = status.Id,
            To = request.From,
            Term = node.Term,
            Index = status.HardState.Commit,
            Entries = request.Entries,
        };
    }
}
