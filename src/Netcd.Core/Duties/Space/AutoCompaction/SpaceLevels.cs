namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>The database sizes at which early compaction and the recovery from a NOSPACE alarm act.</summary>
internal sealed class SpaceLevels(long quota, long maxRequestBytes)
{
    /// <summary>The quota, or a size that no database reaches if there is none.</summary>
    public long Quota { get; } = quota < 0 ? long.MaxValue : quota;

    /// <summary>Whether room can last. It cannot if a single request may fill a tiny quota.</summary>
    public bool CanMakeRoom => Quota > Math.Min(maxRequestBytes, 1536 << 10);

    /// <summary>The file size above which free pages are removed, usually 92% of the quota.</summary>
    public long LargestFile => NearlyFull + ((Quota - NearlyFull) / 2);

    /// <summary>The size above which the database is about to reach its quota, usually 85% of it.</summary>
    public long NearlyFull => Roomy + ((Quota - Roomy) / 4);

    /// <summary>The largest size that leaves lasting room, usually 80% of the quota.</summary>
    public long Roomy => Quota - Math.Max(Quota / 5, LargestWrite);

    /// <summary>The size that an early compaction aims for, usually 64% of the quota.</summary>
    public long Target => Roomy - (Roomy / 5);

    /// <summary>The largest size at which any one request still fits.</summary>
    public long Writable => Quota - LargestWrite;

    private long LargestWrite => Math.Min(maxRequestBytes, Quota / 2);
}
