using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Starts the election of a sole voter as soon as it has replayed its committed entries. No other member could become
/// leader, so there is no reason to wait for an election timeout.
/// </summary>
internal sealed class SoleVoterElection(RaftLoop raft, ulong memberId, ulong commitIndex)
{
    private bool _done;

    /// <summary>Starts the election if the replay is complete. Apply loop only.</summary>
    public void OnBatchApplied(ulong index, ConfState confState)
    {
        if (_done || index < commitIndex)
        {
            return;
        }

        _done = true;
        if (confState is { Voters: [ulong only], VotersOutgoing.Length: 0 } && only == memberId)
        {
            raft.Campaign();
        }
    }
}
