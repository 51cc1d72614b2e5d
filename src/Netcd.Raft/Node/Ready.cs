namespace Netcd.Raft;

/// <summary>The work that the application must do next.</summary>
/// <remarks>
/// If <see cref="RaftConfig.AsyncStorageWrites"/> is off, first save <see cref="Snapshot"/>, <see cref="Entries"/> and
/// <see cref="HardState"/>. Then send <see cref="Messages"/>, which a leader may do concurrently with saving. Then
/// apply <see cref="Snapshot"/> and <see cref="CommittedEntries"/>, and call <see cref="RawNode.Advance"/>. If it is
/// on, send all messages, including those addressed to the storage threads.
/// <para>
/// Entries, their data and snapshots are immutable and may be kept or passed to other threads. The memory of
/// <see cref="Messages"/> and <see cref="ReadStates"/> is reused, and is valid only until the next call to
/// <see cref="RawNode.Ready"/>.
/// </para>
/// </remarks>
public readonly struct Ready
{
    /// <summary>Leader and role, if they changed.</summary>
    public SoftState? SoftState { get; init; }

    /// <summary>The hard state to save, if it changed.</summary>
    public HardState? HardState { get; init; }

    /// <summary>The results of read index requests.</summary>
    public ReadOnlyMemory<ReadState> ReadStates { get; init; }

    /// <summary>The entries to save. They replace all stored entries from the first one's index on.</summary>
    public ReadOnlyMemory<Entry> Entries { get; init; }

    /// <summary>A snapshot to save and to apply, or null.</summary>
    public Snapshot? Snapshot { get; init; }

    /// <summary>Entries to apply.</summary>
    public ReadOnlyMemory<Entry> CommittedEntries { get; init; }

    /// <summary>Messages to send.</summary>
    public ReadOnlyMemory<Message> Messages { get; init; }

    /// <summary>
    /// Whether the save must be synced to disk. It is true if there are new entries or the term or vote changed.
    /// A snapshot must be synced even if this is false.
    /// </summary>
    public bool MustSync { get; init; }
}
