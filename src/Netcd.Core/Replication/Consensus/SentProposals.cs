using Netcd.Core.Replication.Requests;
using Netcd.Primitives;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Keeps the proposals that were given to a leader and still have no result, and decides what happens to them when
/// that leader is replaced. Raft loop only.
/// </summary>
/// <remarks>
/// A proposal is bound to a term: the leader appends its own at once, and a forwarded one carries the term, so Raft
/// discards it in any later term, also in etcd. Terms never decrease along the log. Once this member has applied an
/// entry of a later term, it has therefore seen every entry that the proposal could have become. If the caller still
/// waits, the proposal was never committed and never will be, and proposing it again cannot apply it twice. A received
/// snapshot breaks this reasoning, because it hides the entries that it covers.
/// </remarks>
internal sealed class SentProposals(PendingRequests pending)
{
    private readonly List<Sent> _sent = [];
    private ulong _appliedTerm;

    /// <summary>Records a proposal. The sequence number is 0 unless it was forwarded.</summary>
    public void Add(in Proposal proposal, ulong term, ulong sequence)
    {
        Invariant.That(term >= _appliedTerm, "a proposal was sent in a term that has already ended");
        if (proposal.RequestId != 0)
        {
            _sent.Add(new Sent(proposal, term, sequence, IsHidden: false));
        }
    }

    /// <summary>Forgets the proposals that have a result or have timed out.</summary>
    public void RemoveFinished() => _sent.RemoveAll(sent => !pending.IsWaiting(sent.Proposal.RequestId));

    /// <summary>Notes that a received snapshot may contain any proposal that was sent so far.</summary>
    public void OnSnapshot()
    {
        for (int i = 0; i < _sent.Count; i++)
        {
            _sent[i] = _sent[i] with { IsHidden = true };
        }
    }

    /// <summary>Queues again what earlier terms have lost, and fails what a snapshot may hide.</summary>
    /// <param name="term">The term of the last applied entry. Its callers already have their results.</param>
    /// <param name="queue">Takes the proposals to repeat.</param>
    public void OnApplied(ulong term, ProposalQueue queue)
    {
        if (term <= _appliedTerm)
        {
            return;
        }

        _appliedTerm = term;
        foreach (Sent sent in _sent)
        {
            if (sent.Term < term && sent.IsHidden)
            {
                pending.Complete(sent.Proposal.RequestId, ApplyResult.Failed(EtcdError.TimeoutLeaderFailure));
            }
            else if (sent.Term < term && sent.Proposal.Origin.IsGone)
            {
                pending.Complete(sent.Proposal.RequestId, ApplyResult.Failed(EtcdError.RequestCanceled));
            }
            else if (sent.Term < term)
            {
                // The queue skips proposals whose callers have a result.
                Invariant.That(!sent.IsHidden, "a proposal that a snapshot may contain was about to be repeated");
                queue.Add(sent.Proposal);
            }
        }

        _sent.RemoveAll(sent => sent.Term < term);
    }

    /// <summary>Returns the proposals that were forwarded in a term and have no result.</summary>
    public IEnumerable<(Proposal Proposal, ulong Sequence)> ForwardedIn(ulong term) => _sent
        .Where(sent => sent.Term == term && sent.Sequence != 0 && pending.IsWaiting(sent.Proposal.RequestId))
        .Select(static sent => (sent.Proposal, sent.Sequence));

    private readonly record struct Sent(Proposal Proposal, ulong Term, ulong Sequence, bool IsHidden);
}
