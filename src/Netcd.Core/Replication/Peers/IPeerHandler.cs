using System.Collections.Immutable;
using Netcd.Protocol.Rpc;
using Netcd.Raft;

namespace Netcd.Core.Replication.Peers;

/// <summary>This member as the others see it. Thread-safe; nothing blocks but <see cref="IIncomingSnapshot"/>.</summary>
internal interface IPeerHandler
{
    /// <summary>This member.</summary>
    ulong MemberId { get; }

    /// <summary>Its cluster.</summary>
    ulong ClusterId { get; }

    /// <summary>Its peer URLs as announced to the others.</summary>
    IReadOnlyList<string> PeerUrls { get; }

    /// <summary>The members, removed ids and versions as they are now.</summary>
    State.Membership.MembershipView Membership { get; }

    /// <summary>Answer to GET /version.</summary>
    PeerVersions Versions { get; }

    /// <summary>Another member has said which version it runs.</summary>
    void OnRelease(ulong from, Membership.EtcdVersion version);

    /// <summary>Records whether a sender applies the entry that raises the revision after a restore.</summary>
    void OnRaises(ulong from, bool isSupported);

    /// <summary>Reports which program another member runs.</summary>
    void OnProgram(ulong from, PeerProgram program);

    /// <summary>Distinguishes bootstraps that have the same cluster ID. It is 0 while it is not known.</summary>
    ulong BootstrapId { get; }

    /// <summary>Returns the response to GET /members.</summary>
    PeerMembers ListMembers();

    /// <summary>Decides whether to serve a Raft request that carries this member's cluster ID.</summary>
    /// <param name="from">The member ID of the sender.</param>
    /// <param name="bootstrapId">The sender's <see cref="BootstrapId"/>, or 0 if it sent none.</param>
    /// <param name="peerUrls">The sender's peer URLs.</param>
    /// <returns>False if the sender belongs to another bootstrap.</returns>
    bool Admits(ulong from, ulong bootstrapId, IReadOnlyList<string> peerUrls);

    /// <summary>Takes a raft message of any kind but a snapshot.</summary>
    PeerReceipt Receive(in Message message);

    /// <summary>Begins to take a snapshot, whose message came before its database.</summary>
    /// <param name="message">The message of type <see cref="MessageType.MsgSnap"/>.</param>
    /// <param name="refused">Why it is not taken, when the result is null.</param>
    /// <exception cref="IOException">The disk failed.</exception>
    IIncomingSnapshot? BeginSnapshot(in Message message, out PeerReceipt refused);

    /// <summary>Whether this id was removed from the cluster.</summary>
    bool IsRemoved(ulong id);

    /// <summary>A message to the peer was dropped.</summary>
    void ReportUnreachable(ulong id);

    /// <summary>Reports that the stream from a peer ended and that the peer then refused a new connection.</summary>
    void OnConnectionRefused(ulong id);

    /// <summary>How the sending of a snapshot ended.</summary>
    void ReportSnapshot(ulong id, bool succeeded);

    /// <summary>Another member says that this one was removed for good. It is said again at each connection that is tried.</summary>
    void OnRemoved(ulong by);

    /// <summary>Answers <see cref="IPeerCalls.IsDowngradeEnabledAsync"/>.</summary>
    ValueTask<PeerResult<bool>> IsDowngradeEnabledAsync();

    /// <summary>Answers <see cref="IPeerCalls.GetHashKvAsync"/>. May scan the whole history.</summary>
    PeerResult<PeerHash> HashKv(long revision);

    /// <summary>Answers <see cref="IPeerCalls.GetFingerprintAsync"/>.</summary>
    FingerprintAnswer FingerprintFor(FingerprintQuestion question);

    /// <summary>Answers <see cref="IPeerCalls.PromoteAsync"/>.</summary>
    ValueTask<PeerResult<ImmutableArray<State.Membership.Member>>> PromoteAsync(ulong id);

    /// <summary>Answers <see cref="IPeerCalls.RejoinAsync"/>.</summary>
    ValueTask<PeerResult<ImmutableArray<State.Membership.Member>>> RejoinAsync(State.Membership.Member lost);

    /// <summary>Answers <see cref="IPeerCalls.RenewLeaseAsync"/>.</summary>
    ValueTask<PeerResult<long>> RenewLeaseAsync(long leaseId, CancellationToken cancellation);

    /// <summary>Answers <see cref="IPeerCalls.GetLeaseAsync"/>.</summary>
    ValueTask<PeerResult<EncodedLease>> GetLeaseAsync(LeaseTimeToLiveRequest request);
}
