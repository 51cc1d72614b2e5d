namespace Netcd.Primitives;

/// <summary>Divides a member's heap among the buffers that grow with the load.</summary>
/// <remarks>
/// Each use has its own share, because a request that holds one kind of memory may wait for another, and a common pool
/// could then deadlock. The key index has no share, because it cannot be limited. It uses what the others leave, and
/// they are not all full at the same time.
/// </remarks>
internal static class MemoryPlan
{
    /// <summary>The number of parts into which the heap is divided.</summary>
    public const int Parts = 64;

    private const long MiB = 1 << 20;

    /// <summary>The calls that wait, in all queues together.</summary>
    public static readonly MemoryShare Queues = Take(8);

    /// <summary>Large gRPC requests that have their turn.</summary>
    public static readonly MemoryShare Uploads = Take(2, 64 * MiB);

    /// <summary>Large JSON and v2 requests that have their turn.</summary>
    public static readonly MemoryShare Bodies = Take(1, 64 * MiB);

    /// <summary>The decoded copies of large JSON, v2 and compressed requests.</summary>
    public static readonly MemoryShare Decoding = Take(3, 192 * MiB);

    /// <summary>Large requests that have lost their turn because their clients are slow.</summary>
    public static readonly MemoryShare SlowUploads = Take(8);

    /// <summary>The lists from which large responses are written.</summary>
    public static readonly MemoryShare Responses = Take(4, 1024 * MiB);

    /// <summary>Encoded responses that wait for their connections.</summary>
    public static readonly MemoryShare Output = Take(3, 256 * MiB);

    /// <summary>The history that was read for watchers that are catching up.</summary>
    public static readonly MemoryShare WatchHistory = Take(4, 256 * MiB);

    /// <summary>Raft entries that are not applied yet, from all members.</summary>
    public static readonly MemoryShare UnappliedEntries = Take(8, 1024 * MiB);

    /// <summary>Applied Raft entries since the log was last shortened.</summary>
    public static readonly MemoryShare RecentEntries = Take(4);

    /// <summary>Older Raft entries that are kept for members that lag.</summary>
    public static readonly MemoryShare CatchUpEntries = Take(8);

    /// <summary>Applied changes that wait for a commit of the database.</summary>
    public static readonly MemoryShare DatabaseBacklog = Take(4);

    /// <summary>Changes that wait for the store of a continuous backup.</summary>
    public static readonly MemoryShare BackupBacklog = Take(4);

    /// <summary>Lines that wait for the audit log.</summary>
    public static readonly MemoryShare AuditBacklog = Take(2, 64 * MiB);

    /// <summary>Socket buffers that are kept for reuse.</summary>
    public static readonly MemoryShare IdleBuffers = Take(1, 8 * MiB);

    /// <summary>The unapplied entries that one member has proposed, or that are in flight to one peer.</summary>
    public static readonly MemoryShare Proposals = new(UnappliedEntries.Parts / 2, 64 * MiB);

    /// <summary>The unapplied entries that wait for the WAL.</summary>
    public static readonly MemoryShare WalBacklog = new(UnappliedEntries.Parts / 2);

    /// <summary>The list of a single transaction, which may exceed <see cref="Responses"/> while it is alone.</summary>
    public static readonly MemoryShare LargestResponse = new(Parts / 4);

    /// <summary>Idle arrays in the runtime's pool. It takes no parts, because other shares reuse them.</summary>
    public static readonly MemoryShare PooledArrays = new(Parts / 8);

    /// <summary>The parts that the shares occupy together.</summary>
    public static int TakenParts { get; private set; }

    private static MemoryShare Take(int parts, long maxBytes = long.MaxValue)
    {
        TakenParts += parts;
        Invariant.That(TakenParts <= Parts, "the shares of the memory plan exceed the heap");
        return new MemoryShare(parts, maxBytes);
    }
}
