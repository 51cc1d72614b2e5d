using Netcd.Primitives;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Holds back the votes for a candidate until its own vote is durable. Raft loop only.</summary>
/// <remarks>
/// Invariant: a member leads only in a term that its WAL has recorded. The other votes alone could elect a candidate
/// whose own disk hangs. It would be a poor leader, and after a crash it would not know that it had led this term.
/// </remarks>
internal sealed class VoteGate(RawNode node, StorageExchange storage)
{
    // Each voter responds once to each election, so only a faulty peer can exceed this. Raft tolerates lost votes.
    private const int MaxHeldVotes = 64;

    private readonly List<Message> _held = [];

    private bool IsOwnVotePending =>
        node.BasicStatus is { SoftState.Role: RaftRole.Candidate } status
        && storage.DurableTerm < status.HardState.Term;

    /// <summary>Returns whether Raft may count a vote now. If not, the vote is kept for later.</summary>
    public bool Admits(in Message vote)
    {
        if (!IsOwnVotePending)
        {
            return true;
        }

        if (_held.Count < MaxHeldVotes)
        {
            _held.Add(vote);
        }

        return false;
    }

    /// <summary>Lets Raft count the held votes if this member's own vote has become durable.</summary>
    public void ReleaseIfDurable()
    {
        if (_held.Count > 0 && !IsOwnVotePending)
        {
            foreach (Message vote in _held)
            {
                node.Step(vote);
            }

            _held.Clear();
        }
    }

    /// <summary>Checks the invariant. Call it when the role has changed, before any message is sent.</summary>
    public void OnRoleChanged() => Invariant.That(
        !node.Leads(node.Term) || storage.DurableTerm >= node.Term,
        "this member became the leader before its own vote was durable");
}
