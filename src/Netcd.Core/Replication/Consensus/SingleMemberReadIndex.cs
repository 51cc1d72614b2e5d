using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Lets a single-member cluster serve linearizable reads without a read index round. Only this member acknowledges
/// writes, it does so only once they are readable, and no other member can become leader. Its local state is therefore
/// always linearizable.
/// <para>
/// Even a learner disables this shortcut. A learner acknowledges a write that was proposed through it as soon as it has
/// applied it, which may be before the leader has.
/// </para>
/// </summary>
/// <param name="applied">This member's applied index.</param>
internal sealed class SingleMemberReadIndex(AppliedIndex applied)
{
    private bool _isAlone;
    private bool _holds;

    /// <summary>
    /// Every write that was acknowledged before this member became the only one is at or below this index.
    /// </summary>
    private ulong _index;

    /// <summary>Whether a local read that starts now sees every write that a client knows of. Thread-safe.</summary>
    public bool Holds => Volatile.Read(ref _holds) && !applied.IsOvertaken;

    /// <summary>
    /// Updates the shortcut from Raft's state. The Raft loop must call this before it sends the messages of a changed
    /// state, because the shortcut must be off before another member can act on a new configuration or term.
    /// </summary>
    public void Update(RawNode node)
    {
        if (!node.IsAlone)
        {
            End();
            return;
        }

        if (_holds)
        {
            return;
        }

        if (!_isAlone)
        {
            if (!node.HasCommittedInTerm)
            {
                return;
            }

            _isAlone = true;
            _index = node.BasicStatus.HardState.Commit;
        }

        if (applied.Value >= _index)
        {
            Volatile.Write(ref _holds, true);
        }
    }

    /// <summary>Disables the shortcut. Raft loop only.</summary>
    public void End()
    {
        _isAlone = false;
        Volatile.Write(ref _holds, false);
    }
}
