namespace Netcd.Raft;

/// <summary>The configuration of a <see cref="RawNode"/>. Immutable.</summary>
public sealed record RaftConfig
{
    /// <summary>The value that disables a size limit.</summary>
    public const ulong NoLimit = ulong.MaxValue;

    /// <summary>The ID of this member. It must not be one of the reserved values in <see cref="RaftId"/>.</summary>
    public required ulong Id { get; init; }

    /// <summary>
    /// The number of ticks without a message from the leader before an election can start. It must be greater than
    /// <see cref="HeartbeatTick"/>, and is usually ten times as large.
    /// </summary>
    public required int ElectionTick { get; init; }

    /// <summary>The number of ticks between heartbeats, which must be at least 1.</summary>
    public required int HeartbeatTick { get; init; }

    /// <summary>The storage for the stable part of the log.</summary>
    public required IRaftStorage Storage { get; init; }

    /// <summary>
    /// The source of randomized election timeouts. Members that start together must not draw the same sequence. It is
    /// used only on the thread that calls the node.
    /// </summary>
    public required Random Random { get; init; }

    /// <summary>
    /// The last index that the application has already applied. Entries up to it are not returned for applying again.
    /// </summary>
    public ulong Applied { get; init; }

    /// <summary>
    /// Whether storage work is issued as messages to <see cref="RaftId.AppendThread"/> and
    /// <see cref="RaftId.ApplyThread"/>. Their responses then replace <see cref="RawNode.Advance"/>.
    /// </summary>
    public bool AsyncStorageWrites { get; init; }

    /// <summary>
    /// Whether to send fewer messages than etcd's library does. A leader then sends one append to each peer for all the
    /// proposals and commits since the last <see cref="RawNode.Ready"/>. A follower acknowledges those appends once, and
    /// does not respond to one that only advances the commit index. Peers need not have the same setting.
    /// </summary>
    public bool CoalesceMessages { get; init; }

    /// <summary>
    /// The maximum encoded size in bytes of the entries in one <see cref="MessageType.MsgApp"/>. With 0, each message
    /// has one entry.
    /// </summary>
    public ulong MaxSizePerMsg { get; init; }

    /// <summary>
    /// The maximum encoded size in bytes of the committed entries that are handed out but not yet applied. 0 uses
    /// <see cref="MaxSizePerMsg"/>.
    /// </summary>
    public ulong MaxCommittedSizePerReady { get; init; }

    /// <summary>
    /// The maximum payload bytes that may be proposed but not yet applied, or 0 for no limit. The leader drops
    /// proposals beyond it.
    /// </summary>
    public ulong MaxUncommittedEntriesSize { get; init; }

    /// <summary>
    /// The maximum number of unacknowledged <see cref="MessageType.MsgApp"/> messages per peer, which must be at least
    /// 1.
    /// </summary>
    public required int MaxInflightMsgs { get; init; }

    /// <summary>
    /// The maximum unacknowledged payload bytes per peer. It must be 0, for no limit, or at least
    /// <see cref="MaxSizePerMsg"/>.
    /// </summary>
    public ulong MaxInflightBytes { get; init; }

    /// <summary>
    /// Whether a leader steps down if it does not hear from a quorum within an election timeout. Members that have an
    /// active leader then also refuse to vote.
    /// </summary>
    public bool CheckQuorum { get; init; }

    /// <summary>
    /// Whether a member checks that it could win before it starts an election, so that a rejoining member does not
    /// disrupt the group.
    /// </summary>
    public bool PreVote { get; init; }

    /// <summary>The lowest term for which this member campaigns. Raft may skip terms.</summary>
    public ulong MinTerm { get; init; }

    /// <summary>How the leader ensures that reads are linearizable.</summary>
    public ReadOnlyOption ReadOnlyOption { get; init; }

    /// <summary>Whether followers drop proposals instead of forwarding them to the leader.</summary>
    public bool DisableProposalForwarding { get; init; }

    /// <summary>Whether the leader accepts every conf change. The application must then validate them itself.</summary>
    public bool DisableConfChangeValidation { get; init; }

    /// <summary>Whether a leader that is removed or demoted steps down immediately.</summary>
    public bool StepDownOnRemoval { get; init; }

    /// <summary>The logger. By default, messages are discarded.</summary>
    public IRaftLogger Logger { get; init; } = NullRaftLogger.Instance;

    /// <summary>Validates the configuration.</summary>
    /// <returns>A description of the first problem, or null if the configuration is valid.</returns>
    public string? Validate() => this switch
    {
        { Id: RaftId.None } => "cannot use none as id",
        { Id: RaftId.AppendThread or RaftId.ApplyThread } => "cannot use local target as id",
        { HeartbeatTick: <= 0 } => "heartbeat tick must be greater than 0",
        _ when ElectionTick <= HeartbeatTick => "election tick must be greater than heartbeat tick",
        { Storage: null } => "storage cannot be nil",
        { Random: null } => "random cannot be nil",
        { Logger: null } => "logger cannot be nil",
        { MaxInflightMsgs: <= 0 } => "max inflight messages must be greater than 0",
        _ when MaxInflightBytes != 0 && MaxInflightBytes < MaxSizePerMsg => "max inflight bytes must be >= max message size",
        { ReadOnlyOption: ReadOnlyOption.LeaseBased, CheckQuorum: false } => "CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased",
        _ => null,
    };
}
