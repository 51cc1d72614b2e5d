using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>The newest change of one key.</summary>
internal struct KeyState
{
    /// <summary>
    /// The size of <see cref="Hash"/>. Five bytes make different data look equal once in 10^12 comparisons, and cost
    /// less than eight for each key even in leaves that are two thirds full.
    /// </summary>
    public const int HashBytes = 5;

    public const long HashMask = (1L << (8 * HashBytes)) - 1;

    /// <summary>Main revision of the newest change.</summary>
    public long Modified;

    /// <summary>The main revision of the put that created the key, after its last deletion if there was one.</summary>
    public long Created;

    /// <summary>The number of puts since the key was created. 0 means that the newest change is a deletion.</summary>
    public long Version;

    /// <summary>
    /// The place of the previous change in the <see cref="HistoryLog"/>, or <see cref="HistoryLog.None"/>.
    /// </summary>
    public long History;

    /// <summary>The ID of the lease that the newest change gave the key, or 0.</summary>
    public long Lease;

    /// <summary>The hash of the key's record, or 0 if the key is deleted.</summary>
    public long Hash;

    /// <summary>Sub revision of the newest change.</summary>
    public int Sub;

    /// <summary>Whether the key exists.</summary>
    public readonly bool IsLive => Version != 0;

    /// <summary>The newest change.</summary>
    public readonly Revision Revision => new(Modified, Sub);
}
