namespace Netcd.Raft;

/// <content>Implements <see cref="RaftConfig.CoalesceMessages"/>.</content>
internal sealed partial class RaftNode
{
    private (ulong Term, ulong Index) _lastAcknowledged;

    /// <summary>Whether the leader has postponed a broadcast until the next Ready.</summary>
    public bool IsBroadcastDue { get; private set; }

    /// <summary>Sends each peer the entries and commit index that it lacks, in as few messages as possible.</summary>
    public void BroadcastIfDue()
    {
        for (int i = 0; IsBroadcastDue && Role == RaftRole.Leader && i < Progress.Count; i++)
        {
            (ulong to, Progress progress) = (Progress.Ids[i], Progress.Peers[i]);

            // This ends because each message either advances Next or pauses the peer.
            bool sendIfEmpty = progress.CanBumpCommit(Log.Committed);
            while (to != Id && MaybeSendAppend(to, progress, sendIfEmpty))
            {
                sendIfEmpty = false;
            }
        }

        IsBroadcastDue = false;
    }

    /// <summary>
    /// Merges an acknowledgment into the previous one if that has not been handed out yet. A log only grows within a
    /// term, so the higher index covers both.
    /// </summary>
    private bool TryMergeAcknowledgment(in Message message)
    {
        if (!_config.CoalesceMessages || message is not { Type: MessageType.MsgAppResp, Reject: false })
        {
            return false;
        }

        _lastAcknowledged = (message.Term, message.Index);
        if (MessagesAfterAppend.Span is not [.., { Type: MessageType.MsgAppResp, Reject: false } previous]
            || (previous.To, previous.Term) != (message.To, message.Term))
        {
            return false;
        }

        MessagesAfterAppend.ReplaceLast(message with { Index = Math.Max(previous.Index, message.Index) });
        return true;
    }

    /// <summary>
    /// Returns whether an append only announces a new commit index, so that the response would repeat the last one. If
    /// that response was lost, the leader's next heartbeat leads to an append without news, which is answered.
    /// </summary>
    private bool OnlyAdvancesCommit(in Message append) =>
        _config.CoalesceMessages
        && append.Entries.IsEmpty
        && _lastAcknowledged == (Term, append.Index)
        && Math.Min(append.Commit, append.Index) > Log.Committed;
}
