using System.Collections.Immutable;
using Netcd.Core.Api;
using Netcd.Core.Bootstrap;
using Netcd.Core.Duties.Integrity;
using Netcd.Core.Duties.Recovery;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Raft;
using Netcd.Storage.Snapshots;
using Netcd.Telemetry.Logging;
using Member = Netcd.Core.State.Membership.Member;

namespace Netcd.Core.Host;

/// <summary>Serves the other members: hands their messages to raft and answers their questions. Thread-safe.</summary>
internal sealed class PeerHandler(MemberOptions options, ClusterMembership membership, RaftLoop raft, MvccStore store, SnapshotDirectory snapshots, IWorld world, ILog log) : IPeerHandler
{
    private const string Repairing = "the member is repairing its database";

    private uint _received = (uint)world.Random.Next();

    /// <summary>Says whether the member takes part in Raft.</summary>
    public required MemberFitness Fitness { get; init; }

    /// <summary>The release that the database is for.</summary>
    public required StorageVersion Storage { get; init; }

    /// <summary>Gets the versions that other members name.</summary>
    public required PeerReleases Releases { get; init; }

    /// <summary>Promotes learners.</summary>
    public required ClusterApi Members { get; init; }

    /// <summary>Renews and describes leases.</summary>
    public required LeaseApi Leases { get; init; }

    /// <summary>Provides <see cref="PeerMembers.BackupPosition"/>.</summary>
    public required Func<long?> BackupPosition { get; init; }

    /// <summary>Returns whether the member has keys or users.</summary>
    public required Func<bool> HasData { get; init; }

    /// <summary>Is told how the sending of snapshots ended.</summary>
    public required SnapshotSender Outgoing { get; init; }

    /// <summary>Is told when another member says that this one was removed.</summary>
    public required LostMemberReturn SelfRemoval { get; init; }

    /// <summary>Knows the members that a takeover has given up.</summary>
    public required Takeover Takeover { get; init; }

    /// <summary>Recognizes members of another bootstrap.</summary>
    public required BootstrapGuard Bootstrap { get; init; }

    /// <summary>Finds out whether this member has lost its data.</summary>
    public required LostDataCheck LostData { get; init; }

    /// <summary>Answers questions about this member's fingerprint.</summary>
    public required FingerprintExchange Fingerprints { get; init; }

    /// <summary>Replaces other members that have lost their data.</summary>
    public required RejoinHandler Rejoins { get; init; }

    /// <summary>Waits for a new database. While it is set, the member has no keys, leases or downgrade state.</summary>
    public required DatabaseRepair? Repair { get; init; }

    /// <inheritdoc/>
    public ulong BootstrapId => Bootstrap.Id;

    /// <inheritdoc/>
    public ulong MemberId => membership.LocalId;

    /// <inheritdoc/>
    public ulong ClusterId => membership.ClusterId;

    /// <inheritdoc/>
    public IReadOnlyList<string> PeerUrls => options.PeerUrls;

    /// <inheritdoc/>
    public MembershipView Membership => membership.View;

    /// <inheritdoc/>
    public PeerVersions Versions => PeerVersions.Of(membership, Storage.Current);

    private bool TakesSnapshots => Fitness.Rules is { Votes: true, KeepsOwnData: false };

    /// <inheritdoc/>
    public void OnRelease(ulong from, EtcdVersion version) => Releases.Learn(from, version);

    /// <inheritdoc/>
    public void OnRaises(ulong from, bool isSupported) => Releases.LearnRaises(from, isSupported);

    /// <inheritdoc/>
    public void OnProgram(ulong from, PeerProgram program) => Releases.LearnProgram(from, program);

    /// <inheritdoc/>
    public PeerMembers ListMembers()
    {
        // These are read first, so that they never vouch for an older list.
        (PeerStanding standing, TakeoverReport? takeover) = (LostData.Standing, Takeover.Report);
        MembershipView view = Membership;
        return new PeerMembers(ClusterId, view.Members)
        {
            BackupPosition = BackupPosition(),
            HasCommitted = Bootstrap.HasCommitted,
            HasData = Repair is not null || HasData(),
            Origin = LostData.Origin,
            Standing = standing,
            Started = [.. raft.Starts.Ids.Where(id => view.Find(id) is { ClientUrls.IsEmpty: true })],
            Takeover = takeover,
        };
    }

    /// <inheritdoc/>
    public bool Admits(ulong from, ulong bootstrapId, IReadOnlyList<string> peerUrls)
    {
        if (LostData.IsStranger(from))
        {
            LostData.OnStrangerCall(peerUrls);
        }

        // A removed member is admitted so that it learns of its removal.
        return IsRemoved(from) || Bootstrap.Admits(from, bootstrapId);
    }

    /// <inheritdoc/>
    public PeerReceipt Receive(in Message message)
    {
        PeerReceipt refused = Check(message);
        return refused != PeerReceipt.Accepted ? refused
            : message.Type == MessageType.MsgSnap ? PeerReceipt.Invalid
            : Deliver(message);
    }

    /// <inheritdoc/>
    public IIncomingSnapshot? BeginSnapshot(in Message message, out PeerReceipt refused)
    {
        refused = message is { Type: MessageType.MsgSnap, Snapshot.IsEmpty: false } ? Check(message) : PeerReceipt.Invalid;
        if (refused == PeerReceipt.Accepted && (!TakesSnapshots || IsIgnored(message)))
        {
            refused = PeerReceipt.Invalid;
        }

        // A repairing member keeps its own key index, because it may have to return to its damaged database.
        string keyIndexPath =
            Repair is null ? MemberFiles.KeyIndexPath(options) : options.DataDirectory + "/member/snap/tmp-key-index";
        return refused == PeerReceipt.Accepted
            ? new IncomingSnapshot(
                world.Disk, snapshots, keyIndexPath, Interlocked.Increment(ref _received), message, raft, log)
            {
                ChecksumPath = MemberFiles.ReceivedChecksumPath(options),
                BeginTransfer = Repair is null ? null : Repair.BeginTransfer,
                Received = Repair is null ? null : Repair.OnReceived,
            }
            : null;
    }

    /// <inheritdoc/>
    public bool IsRemoved(ulong id) => Membership.IsRemoved(id);

    /// <inheritdoc/>
    public void ReportUnreachable(ulong id) => raft.ReportUnreachable(id);

    /// <inheritdoc/>
    public void OnConnectionRefused(ulong id) => raft.OnConnectionRefused(id);

    /// <inheritdoc/>
    public void ReportSnapshot(ulong id, bool succeeded)
    {
        Outgoing.OnReported(succeeded);
        raft.ReportSnapshot(id, succeeded);
    }

    /// <inheritdoc/>
    public void OnRemoved(ulong by)
    {
        // A held member must not stop for good before LostDataCheck has stored the verdict that lets it rejoin.
        if (!(options.AutoRejoin && !Fitness.Rules.Votes))
        {
            SelfRemoval.OnReported(by);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<PeerResult<bool>> IsDowngradeEnabledAsync()
    {
        EtcdError error = Repair is null ? await raft.Reads.WaitAsync() : EtcdError.Stopped;
        return error == EtcdError.None ? PeerResult<bool>.Of(Membership.Downgrade.Enabled) : PeerResult<bool>.Failed(error);
    }

    /// <inheritdoc/>
    public PeerResult<PeerHash> HashKv(long revision)
    {
        HashKvResult hash;
        try
        {
            if (Repair is not null)
            {
                return PeerResult<PeerHash>.NoAnswer(Repairing);
            }

            hash = store.HashKv(revision);
        }
        catch (Netcd.Storage.InvalidDatabaseException e)
        {
            return PeerResult<PeerHash>.NoAnswer(e.Message);
        }

        return hash.Error == EtcdError.None
            ? PeerResult<PeerHash>.Of(new PeerHash(hash.Hash, hash.CompactRevision, hash.CurrentRevision, membership.Release.IsSince(EtcdRelease.V36.Line) ? hash.HashRevision : 0))
            : PeerResult<PeerHash>.Failed(hash.Error);
    }

    /// <inheritdoc/>
    public FingerprintAnswer FingerprintFor(FingerprintQuestion question) =>
        IsOfAnotherHistory(question.From) ? new(null) : Fingerprints.Answer(question);

    /// <inheritdoc/>
    public ValueTask<PeerResult<ImmutableArray<Member>>> PromoteAsync(ulong id) => Members.PromoteHereAsync(id);

    /// <inheritdoc/>
    public ValueTask<PeerResult<ImmutableArray<Member>>> RejoinAsync(Member lost) => options.AutoRejoin
        ? Rejoins.ReplaceAsync(lost)
        : new(PeerResult<ImmutableArray<Member>>.NoAnswer($"member {options.Name} runs without --auto-rejoin"));

    /// <inheritdoc/>
    public ValueTask<PeerResult<long>> RenewLeaseAsync(long leaseId, CancellationToken cancellation) =>
        Repair is null ? Leases.RenewForPeerAsync(leaseId, cancellation) : new(PeerResult<long>.NoAnswer(Repairing));

    /// <inheritdoc/>
    public ValueTask<PeerResult<EncodedLease>> GetLeaseAsync(LeaseTimeToLiveRequest request) =>
        Repair is null ? Leases.LookUpForPeerAsync(request) : new(PeerResult<EncodedLease>.NoAnswer(Repairing));

    private PeerReceipt Check(in Message message) =>
        IsRemoved(message.From) ? PeerReceipt.SenderRemoved
        : message.To != MemberId ? PeerReceipt.WrongReceiver
        : MessageTypes.IsLocal(message.Type) ? PeerReceipt.Invalid
        : PeerReceipt.Accepted;

    private bool IsOfAnotherHistory(ulong from) => Bootstrap.IsForeign(from) || LostData.IsStranger(from);

    private bool IsIgnored(in Message message) => IsOfAnotherHistory(message.From) || Takeover.Fence.Drops(message)
        || (MessageHints.IsEnvelope(message) && IsOfAnotherHistory(MessageHints.OriginOf(message)));

    private PeerReceipt Deliver(in Message message) =>
        IsIgnored(message) || raft.Receive(message) ? PeerReceipt.Accepted : PeerReceipt.Full;
}
