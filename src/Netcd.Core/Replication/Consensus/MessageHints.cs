using System.Buffers.Binary;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Defines what netcd adds to etcd's Raft messages. Every hint uses a field that Raft does not read for that message
/// type, so etcd and earlier netcd releases ignore it. Hints travel in the messages rather than in connection headers,
/// because a header could describe a process that has since been replaced by another program.
/// </summary>
internal static class MessageHints
{
    private const byte Mark = (byte)'n';
    private const int StampLength = 1 + sizeof(long);

    /// <summary>
    /// Marks a message. In a heartbeat, the mark says that the leader discards duplicate proposals and sends
    /// snapshots on request. In a vote or pre-vote request, it says that the candidate will extend leases enough for an
    /// early election.
    /// </summary>
    public static Message Marked(in Message message) => message with { RejectHint = Mark };

    /// <summary>Returns whether a heartbeat or a vote request has the mark.</summary>
    public static bool IsMarked(in Message message) => message.RejectHint == Mark;

    /// <summary>Adds the sender's applied index to a heartbeat response.</summary>
    public static Message WithAppliedIndex(in Message response, ulong index) => response with { Commit = index };

    /// <summary>Returns the applied index in a heartbeat response, or 0 if the sender does not report it.</summary>
    public static ulong AppliedIndexOf(in Message response) => response.Commit;

    /// <summary>Adds the sender's election timeout and leader priority to a heartbeat response.</summary>
    public static Message WithElectionSettings(in Message response, TimeSpan timeout, int priority) =>
        response with { RejectHint = ((ulong)priority << 32) | (uint)timeout.TotalMilliseconds };

    /// <summary>Returns the leader priority in a heartbeat response, or 0 if it is not reported.</summary>
    public static int PriorityOf(in Message response) => (int)(response.RejectHint >> 32);

    /// <summary>Adds the reader's current term to a read index request.</summary>
    public static Message WithReaderTerm(in Message request, ulong term) => request with { LogTerm = term };

    /// <summary>Returns the term in which a read index was requested, or 0 if the reader does not report it.</summary>
    public static ulong ReaderTermOf(in Message request) => request.LogTerm;

    /// <summary>Returns the election timeout in a heartbeat response, or null if it is not reported.</summary>
    public static TimeSpan? ElectionTimeoutOf(in Message response) => ToDuration((uint)response.RejectHint);

    /// <summary>Adds to a heartbeat the shortest election timeout of the receiver's fellow followers.</summary>
    public static Message WithRivalTimeout(in Message heartbeat, TimeSpan? timeout) =>
        heartbeat with { Index = (ulong)(timeout?.TotalMilliseconds ?? 0) };

    /// <summary>Returns the shortest election timeout of the other followers, or null if it is not known.</summary>
    public static TimeSpan? RivalTimeoutOf(in Message heartbeat) => ToDuration((uint)heartbeat.Index);

    /// <summary>Adds to a heartbeat the members that the leader does not reach, as bits in the order of IDs.</summary>
    public static Message WithUnreached(in Message heartbeat, uint members) =>
        heartbeat with { Index = ((ulong)members << 32) | (uint)heartbeat.Index };

    /// <summary>Returns the members that the sender of a heartbeat does not reach, or 0 if it does not say.</summary>
    public static uint UnreachedOf(in Message heartbeat) => (uint)(heartbeat.Index >> 32);

    /// <summary>
    /// Appends the time at which a heartbeat is sent to its context. Every follower, including etcd, returns the
    /// context unread. Raft's own contexts have 0 or 8 bytes, so a longer one has a stamp.
    /// </summary>
    public static Message WithSendTime(in Message heartbeat, TimeSpan time)
    {
        byte[] context = new byte[heartbeat.Context.Length + StampLength];
        heartbeat.Context.CopyTo(context);
        context[^StampLength] = Mark;
        BinaryPrimitives.WriteInt64LittleEndian(context.AsSpan(^sizeof(long)), time.Ticks);
        return heartbeat with { Context = context };
    }

    /// <summary>Removes the time of its heartbeat from a response. The time is null if there is none.</summary>
    public static Message WithoutSendTime(in Message response, out TimeSpan? time)
    {
        ReadOnlySpan<byte> context = response.Context.Span;
        bool isStamped = context.Length >= StampLength && context[^StampLength] == Mark;
        time = isStamped ? new TimeSpan(BinaryPrimitives.ReadInt64LittleEndian(context[^sizeof(long)..])) : null;
        return isStamped ? response with { Context = response.Context[..^StampLength] } : response;
    }

    /// <summary>Adds the state of the sender's database to a heartbeat or a heartbeat response.</summary>
    public static Message WithDatabaseState(in Message heartbeat, DatabaseState state) =>
        heartbeat with { LogTerm = (ulong)state };

    /// <summary>Returns the state of the sender's database in a heartbeat or a heartbeat response.</summary>
    public static DatabaseState DatabaseStateOf(in Message heartbeat) => (DatabaseState)heartbeat.LogTerm;

    /// <summary>
    /// Adds the <see cref="ReplicatedIndex"/> to a heartbeat that has its database state. The index travels as its
    /// distance from the entry after the commit index, because only half of the field is free.
    /// </summary>
    public static Message WithReplicatedIndex(in Message heartbeat, ulong index) =>
        heartbeat.Commit + 1 - Math.Min(index, heartbeat.Commit) is <= uint.MaxValue and var distance
            ? heartbeat with { LogTerm = (distance << 32) | (uint)heartbeat.LogTerm }
            : heartbeat;

    /// <summary>Returns the last index that all members have, or 0 if a heartbeat does not report it.</summary>
    public static ulong ReplicatedIndexOf(in Message heartbeat) =>
        heartbeat.LogTerm >> 32 is > 0 and var distance && distance <= heartbeat.Commit
            ? heartbeat.Commit + 1 - distance
            : 0;

    /// <summary>Adds to a heartbeat whether members have different keys, and no majority decides the case.</summary>
    public static Message WithDispute(in Message heartbeat, bool isDisputed) => heartbeat with { Reject = isDisputed };

    /// <summary>Returns whether the sender of a heartbeat knows of such a dispute.</summary>
    public static bool HasDispute(in Message heartbeat) => heartbeat.Reject;

    /// <summary>
    /// Turns an append response that waits for the WAL into a receipt. A receipt says that the entries arrived, not
    /// that they are durable, so it lets the leader send more but never counts towards a commit.
    /// </summary>
    public static Message ReceiptFor(in Message response) => new()
    {
        Type = MessageType.MsgHeartbeatResp,
        From = response.From,
        To = response.To,
        Term = response.Term,
        Index = response.Index,
    };

    /// <summary>Returns whether a message is a receipt for the entries up to its index.</summary>
    public static bool IsReceipt(in Message message) =>
        message is { Type: MessageType.MsgHeartbeatResp, Index: not 0, Entries.IsEmpty: true };

    /// <summary>
    /// Wraps a message for a third member to pass on. The envelope is a heartbeat response of the current term, which
    /// every member but the leader of that term ignores unless it knows about envelopes.
    /// </summary>
    /// <param name="message">The message, with its real sender and receiver.</param>
    /// <param name="via">The member that passes it on.</param>
    /// <param name="term">The sender's current term.</param>
    /// <param name="isDeaf">Whether the sender has stopped hearing from the receiver directly.</param>
    public static Message Envelope(in Message message, ulong via, ulong term, bool isDeaf) => new()
    {
        Type = MessageType.MsgHeartbeatResp,
        From = message.From,
        To = via,
        Term = term,
        Index = message.From,
        LogTerm = message.To,
        Reject = isDeaf,
        Entries = new[] { new Entry { Data = RaftCodec.EncodePeerMessage(message) } },
    };

    /// <summary>Returns whether a message is an envelope.</summary>
    public static bool IsEnvelope(in Message message) =>
        message is { Type: MessageType.MsgHeartbeatResp, Entries.IsEmpty: false };

    /// <summary>Returns the member that wrote a message, which for an envelope is not the one that sent it.</summary>
    public static ulong OriginOf(in Message message) => IsEnvelope(message) ? message.Index : message.From;

    /// <summary>Returns the member for which the content of an envelope is meant.</summary>
    public static ulong DestinationOf(in Message envelope) => envelope.LogTerm;

    /// <summary>Returns whether the origin of an envelope has stopped hearing from its destination directly.</summary>
    public static bool IsFromDeafMember(in Message envelope) => envelope.Reject;

    /// <summary>Adds to a forwarded proposal what the leader needs to recognize a second copy of it.</summary>
    public static Message WithIdentity(in Message proposal, ProposalIdentity identity) =>
        proposal with { Commit = identity.Sender, Index = identity.Sequence, Reject = identity.IsCopy };

    /// <summary>Returns the identity of a forwarded proposal. Its sequence number is 0 if it has none.</summary>
    public static ProposalIdentity IdentityOf(in Message proposal) =>
        new(proposal.Commit, proposal.Index, proposal.Reject);

    private static TimeSpan? ToDuration(ulong milliseconds) =>
        milliseconds is > 0 and <= int.MaxValue ? TimeSpan.FromMilliseconds((long)milliseconds) : null;
}
