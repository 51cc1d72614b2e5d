using Netcd.Primitives;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Keeps entries flowing to a follower with a slow disk. The leader stops sending to a follower that does not respond,
/// and acknowledgments must wait for the WAL. The follower therefore sends receipts and rejections immediately. Raft
/// loop only.
/// </summary>
/// <remarks>
/// Invariant: neither a receipt nor a rejection promises anything. A receipt frees the leader's window of messages in
/// flight, but it never advances the follower's match index, so it cannot commit an entry.
/// </remarks>
internal sealed class Receipts(RawNode node, ulong memberId, WalBacklog backlog, PeerOutbox outbox)
{
    private Message? _unsent;
    private ulong _lastSent;

    /// <summary>At a follower, looks at the responses that wait for the WAL.</summary>
    public void OnWaitingForWal(ReadOnlySpan<Message> responses)
    {
        foreach (ref readonly Message response in responses)
        {
            if (response.Type != MessageType.MsgAppResp || response.To == memberId || response.Index == 0)
            {
                continue;
            }

            if (!response.Reject)
            {
                _unsent = MessageHints.ReceiptFor(response);
            }
            else if (node.AppliesUnstableEntries)
            {
                outbox.Send(response);
            }
        }
    }

    /// <summary>At a follower, sends the newest receipt if the disk is slow.</summary>
    public void Flush()
    {
        // etcd takes a receipt for a heartbeat response and sends another append, so a receipt is not repeated before
        // the next tick.
        if (_unsent is { } receipt && receipt.Index != _lastSent && node.AppliesUnstableEntries)
        {
            (_unsent, _lastSent) = (null, receipt.Index);
            if (!backlog.IsEmpty)
            {
                outbox.Send(receipt);
            }
        }
    }

    /// <summary>Allows the last receipt to be sent again.</summary>
    public void OnTick() => _lastSent = 0;

    /// <summary>At the leader, takes a follower's receipt.</summary>
    public void Take(in Message receipt)
    {
        (ulong Commit, ulong Match) before = PositionOf(receipt.From);
        node.ReportReceived(receipt.From, receipt.Index);
        Invariant.That(PositionOf(receipt.From) == before, "a receipt was counted as a durable acknowledgment");
    }

    private (ulong Commit, ulong Match) PositionOf(ulong follower)
    {
        RaftStatus status = node.Status();
        return (status.Basic.HardState.Commit, status.Progress.FirstOrDefault(peer => peer.Id == follower).Match);
    }
}
