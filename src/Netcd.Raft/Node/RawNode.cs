namespace Netcd.Raft;

/// <summary>
/// One member of a Raft group, as a deterministic state machine that uses no clock, disk, network or threads.
/// </summary>
/// <remarks>
/// The application calls <see cref="Tick"/> at a fixed interval and passes incoming messages to <see cref="Step"/>.
/// Whenever <see cref="HasReady"/> is true, it calls <see cref="Ready"/> and does the work that is returned. The same
/// calls with the same random numbers always produce the same results.
/// <para>
/// This class is not thread-safe. Call it from one thread at a time. After a
/// <see cref="RaftContractException"/>, the node must not be used again.
/// </para>
/// </remarks>
public sealed partial class RawNode
{
    private readonly RaftNode _raft;
    private readonly RaftConfig _config;

    /// <summary>A reusable buffer for proposals on the leader, which copies them into its log.</summary>
    private Entry[] _proposal = new Entry[1];

    /// <summary>Creates a member from the state in its storage.</summary>
    /// <exception cref="ArgumentException">
    /// The configuration is invalid. See <see cref="RaftConfig.Validate"/>.
    /// </exception>
    /// <exception cref="RaftContractException">The stored state is inconsistent.</exception>
    public RawNode(RaftConfig config)
    {
        ArgumentNullException.ThrowIfNull(config);
        if (config.Validate() is { } wrong)
        {
            throw new ArgumentException(wrong, nameof(config));
        }

        _config = config;
        _raft = new RaftNode(config);
        _savedHardState = _raft.HardState;
        _knownSoftState = _raft.SoftState;
    }

    /// <summary>A summary of the current state. Reading it does not allocate.</summary>
    public BasicStatus BasicStatus => _raft.BasicStatus;

    /// <summary>
    /// Whether this member is the leader and the sole voter, so that an entry is committed as soon as it is durable
    /// here.
    /// </summary>
    public bool LeadsAsOnlyVoter => _raft.Role == RaftRole.Leader && _raft.DecidesAlone;

    /// <summary>Whether this member is the leader and the group has no other voters or learners.</summary>
    public bool IsAlone => LeadsAsOnlyVoter && _raft.IsOnlyMember;

    /// <summary>On the leader, the highest index that is known to be in the log of every voter and learner.</summary>
    public ulong LowestMatch
    {
        get
        {
            ulong lowest = StableIndex;
            for (int i = 0; i < _raft.Progress.Count; i++)
            {
                lowest = Math.Min(lowest, _raft.Progress.Peers[i].Match);
            }

            return lowest;
        }
    }

    /// <summary>
    /// Whether an entry of the current term is committed. If so, the commit index covers everything that earlier
    /// leaders committed.
    /// </summary>
    public bool HasCommittedInTerm => _raft.HasCommittedInTerm;

    /// <summary>
    /// Whether this leader would ignore a conf change only because it has not yet applied a committed one, or the
    /// entries of earlier terms.
    /// </summary>
    public bool MustApplyBeforeConfChange => _raft.MustApplyBeforeConfChange;

    /// <summary>
    /// Returns whether this member and another one are a majority of the voters. It is false in a joint configuration.
    /// </summary>
    public bool FormsQuorumWith(ulong other) =>
        _raft.Config.Voters is { IsJoint: false, Incoming.Count: <= 3 } voters
        && other != _raft.Id && voters.Contains(_raft.Id) && voters.Contains(other);

    /// <summary>The term and index of the last entry in the log, whether it is stable or not.</summary>
    public (ulong Term, ulong Index) LastEntry => (_raft.Log.LastEntryId.Term, _raft.Log.LastIndex);

    /// <summary>The index up to which the log is known to be on stable storage.</summary>
    public ulong StableIndex => _raft.Log.Unstable.Offset - 1;

    internal RaftNode Raft => _raft;

    /// <summary>
    /// Initializes an empty log with committed conf changes that add the initial members. The application receives and
    /// applies them like any other entries. New applications should instead start from a stored snapshot that contains
    /// the configuration.
    /// </summary>
    /// <exception cref="RaftContractException">There are no peers, or the storage is not empty.</exception>
    public void Bootstrap(ReadOnlySpan<RaftPeer> peers)
    {
        if (peers.IsEmpty)
        {
            RaftContract.Broken("must provide at least one peer to Bootstrap");
        }

        if (_config.Storage.LastIndex != 0)
        {
            RaftContract.Broken("can't bootstrap a nonempty Storage");
        }

        // Nothing is saved yet, so the first Ready must include the hard state.
        _savedHardState = default;
        _raft.Bootstrap(peers);
    }

    /// <summary>Advances the logical clock by one tick, which may trigger a heartbeat or an election.</summary>
    public void Tick() => _raft.Tick();

    /// <summary>Starts an election. It has no effect if this member is the leader or is not eligible.</summary>
    public RaftError Campaign() => _raft.Step(new Message { Type = MessageType.MsgHup });

    /// <summary>
    /// Proposes one payload. An accepted proposal can still be lost in transit or in a leader change, so the caller
    /// must watch for it among the committed entries.
    /// </summary>
    /// <param name="data">The payload. It is not copied and must not change afterward.</param>
    /// <returns>
    /// <see cref="RaftError.None"/> if the proposal was accepted, or <see cref="RaftError.ProposalDropped"/>.
    /// </returns>
    public RaftError Propose(ReadOnlyMemory<byte> data) => Propose([data]);

    /// <summary>
    /// Proposes several payloads in one message. They are accepted together or not at all, and are appended
    /// consecutively in order.
    /// </summary>
    /// <param name="batch">The payloads. They are not copied and must not change afterward.</param>
    /// <returns>
    /// <see cref="RaftError.None"/> if the proposals were accepted, or <see cref="RaftError.ProposalDropped"/>.
    /// </returns>
    /// <exception cref="RaftContractException">There are no payloads.</exception>
    public RaftError Propose(ReadOnlySpan<ReadOnlyMemory<byte>> batch)
    {
        // A leader copies the entries into its log, so it can reuse the buffer. A follower's forwarded message keeps
        // referring to them, so it needs a new array.
        var isLeader = _raft.Role == RaftRole.Leader;
        if (isLeader && _proposal.Length < batch.Length)
        {
            _proposal = new Entry[batch.Length];
        }

        var entries = isLeader ? _proposal : new Entry[batch.Length];
        for (var i = 0; i < batch.Length; i++)
        {
            entries[i] = new Entry { Data = batch[i] };
        }

        var error = ProposeEntries(entries.AsMemory(0, batch.Length));
        _proposal.AsSpan(0, isLeader ? batch.Length : 0).Clear();
        return error;
    }

    /// <summary>
    /// Proposes a change to one member. If another change is pending, the leader appends an empty entry instead.
    /// </summary>
    /// <returns>
    /// <see cref="RaftError.None"/> if the proposal was accepted, or <see cref="RaftError.ProposalDropped"/>.
    /// </returns>
    public RaftError ProposeConfChange(ConfChange change) =>
        ProposeEntries(new[] { new Entry { Type = EntryType.ConfChange, Data = RaftCodec.Encode(change) } });

    /// <summary>
    /// Proposes a change to any number of members. If another change is pending, the leader appends an empty entry
    /// instead.
    /// </summary>
    /// <returns>
    /// <see cref="RaftError.None"/> if the proposal was accepted, or <see cref="RaftError.ProposalDropped"/>.
    /// </returns>
    public RaftError ProposeConfChange(ConfChangeV2 change) =>
        ProposeEntries(new[] { new Entry { Type = EntryType.ConfChangeV2, Data = RaftCodec.Encode(change) } });

    /// <summary>
    /// Applies a committed configuration change. Call it for every conf change entry that the application applies,
    /// unless the application rejects the change.
    /// </summary>
    /// <returns>The new configuration, which must be stored with later snapshots.</returns>
    /// <exception cref="RaftContractException">The change is invalid for the current configuration.</exception>
    public ConfState ApplyConfChange(ConfChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        return _raft.ApplyConfChange(change.AsV2());
    }

    /// <summary>
    /// Applies a committed configuration change. Call it for every conf change entry that the application applies,
    /// unless the application rejects the change.
    /// </summary>
    /// <returns>The new configuration, which must be stored with later snapshots.</returns>
    /// <exception cref="RaftContractException">The change is invalid for the current configuration.</exception>
    public ConfState ApplyConfChange(ConfChangeV2 change)
    {
        ArgumentNullException.ThrowIfNull(change);
        return _raft.ApplyConfChange(change);
    }

    /// <summary>
    /// Applies the configuration change in a committed entry, unless a newer snapshot has already replaced the
    /// configuration. Use this overload if entries are applied on another thread or with asynchronous writes.
    /// </summary>
    /// <returns>
    /// The new configuration, which must be stored with later snapshots. It is null if a newer snapshot has superseded
    /// the change. In that case, do not take a snapshot until the newer one is installed.
    /// </returns>
    /// <exception cref="RaftContractException">
    /// The entry is not a conf change, or the change is invalid for the current configuration.
    /// </exception>
    public ConfState? ApplyConfChange(in Entry entry) =>
        entry.Index <= _raft.RestoredIndex ? null : _raft.ApplyConfChange(_raft.DecodeConfChange(entry));

    /// <summary>
    /// Processes a message from a peer or a response from a storage thread. Its entries and bytes must not change
    /// afterward.
    /// </summary>
    /// <returns>
    /// <see cref="RaftError.LocalMessage"/> or <see cref="RaftError.PeerNotFound"/> if the message is rejected,
    /// <see cref="RaftError.ProposalDropped"/> if it is a proposal that was dropped, and otherwise
    /// <see cref="RaftError.None"/>.
    /// </returns>
    /// <exception cref="RaftContractException">The message conflicts with this member's committed entries.</exception>
    public RaftError Step(in Message message)
    {
        var isFromStorage = RaftId.IsStorageThread(message.From);
        if (MessageTypes.IsLocal(message.Type) && !isFromStorage)
        {
            return RaftError.LocalMessage;
        }

        if (MessageTypes.IsResponse(message.Type) && !isFromStorage && _raft.Progress.Find(message.From) is null)
        {
            return RaftError.PeerNotFound;
        }

        return _raft.Step(message);
    }

    /// <summary>
    /// Requests an index at which a read is linearizable. The result arrives in a later Ready as a
    /// <see cref="ReadState"/> with the same context. The request can be lost without notice, so retry after a timeout
    /// with a new context.
    /// </summary>
    public void ReadIndex(ReadOnlyMemory<byte> context) =>
        _raft.Step(new Message { Type = MessageType.MsgReadIndex, Entries = new[] { new Entry { Data = context } } });

    /// <summary>
    /// Asks the leader to transfer leadership to a voter. A follower forwards the request. The transfer may fail, so
    /// watch the leader in the soft state for the outcome.
    /// </summary>
    public void TransferLeader(ulong transferee) =>
        _raft.Step(new Message { Type = MessageType.MsgTransferLeader, From = transferee });

    /// <summary>
    /// Makes a follower forget its leader without starting an election. It can then grant votes immediately, instead of
    /// waiting for the election timeout as <see cref="RaftConfig.CheckQuorum"/> requires.
    /// </summary>
    public void ForgetLeader() => _raft.Step(new Message { Type = MessageType.MsgForgetLeader });

    /// <summary>
    /// Tells a removed member which voter is the only one left. That voter may not know yet that the removal is
    /// committed, and then cannot be elected without this member's vote. This member therefore grants it even if the
    /// voter's log is shorter.
    /// </summary>
    /// <remarks>
    /// This is safe because membership changes one member at a time. The two members were the only voters, so an entry
    /// that one of them lacks was never committed.
    /// </remarks>
    public void SetSuccessor(ulong voter) => _raft.Successor = voter;

    /// <summary>Reports that a message could not be sent to a peer.</summary>
    public void ReportUnreachable(ulong id) => _raft.Step(new Message { Type = MessageType.MsgUnreachable, From = id });

    /// <summary>
    /// Tells the leader that a peer's log matches up to an index in the current term, although those entries may not be
    /// durable there. The leader sends more entries, but commits nothing because of this. Other members ignore it.
    /// </summary>
    public void ReportReceived(ulong id, ulong index) => _raft.TakeReceipt(id, index);

    /// <summary>
    /// Reports the outcome of sending a snapshot to a peer. Call it after every <see cref="MessageType.MsgSnap"/>,
    /// because replication to the peer may stay paused otherwise.
    /// </summary>
    public void ReportSnapshot(ulong id, bool failed) =>
        _raft.Step(new Message { Type = MessageType.MsgSnapStatus, From = id, Reject = failed });

    /// <summary>Returns a copy of the member's full status.</summary>
    public RaftStatus Status() => new()
    {
        Basic = _raft.BasicStatus,
        Config = _raft.Config.ToConfState(),
        Progress = _raft.Role == RaftRole.Leader ? [.. Peers()] : [],
    };

    /// <summary>
    /// Copies the progress of each peer into a span, whether or not this member is the leader. The span must have room
    /// for all peers.
    /// </summary>
    /// <returns>The number of peers.</returns>
    public int CopyProgress(Span<ProgressStatus> destination)
    {
        var peers = _raft.Progress;
        for (var i = 0; i < peers.Count; i++)
        {
            destination[i] = peers.Peers[i].ToStatus(peers.Ids[i]);
        }

        return peers.Count;
    }

    private ProgressStatus[] Peers()
    {
        var peers = new ProgressStatus[_raft.Progress.Count];
        CopyProgress(peers);
        return peers;
    }

    private RaftError ProposeEntries(ReadOnlyMemory<Entry> entries) =>
        _raft.Step(new Message { Type = MessageType.MsgProp, From = _raft.Id, Entries = entries });
}
