using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Keeps one membership change at the leader until Raft would accept it. Raft loop only.</summary>
/// <remarks>
/// Raft silently ignores a change while the previous one is not applied, and after an election until the entries of
/// earlier terms are. A caller can learn of the previous change, or of the new leader, before that, and its next change
/// would time out. Changes that really overlap are still ignored, because each was checked without the other.
/// </remarks>
internal sealed class HeldConfChange(RawNode node)
{
    private Action? _propose;

    /// <summary>Whether a change that arrives now must be held.</summary>
    public bool MustHold => _propose is null && node.MustApplyBeforeConfChange;

    /// <summary>Keeps a change as the action that proposes it. That action must check who leads by then.</summary>
    public void Hold(Action propose) => _propose = propose;

    /// <summary>Proposes the change if it need not wait any longer.</summary>
    public void ReleaseIfDue()
    {
        if (_propose is { } propose && !node.MustApplyBeforeConfChange)
        {
            _propose = null;
            propose();
        }
    }
}
