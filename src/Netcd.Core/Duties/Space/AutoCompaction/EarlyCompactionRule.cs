namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>Chooses the revision of a compaction by size. A result of 0 means none. Not thread-safe.</summary>
internal sealed class EarlyCompactionRule(
    HistoryMeter meter, RecentWrites recent, SpaceLevels levels, long sizeLimit, TimeProvider clock)
{
    /// <summary>The history that an explicit size always keeps, and the time between its compactions.</summary>
    public static readonly TimeSpan KeptTime = TimeSpan.FromSeconds(10);

    // This is a low estimate of the database bytes that a compaction works through in a second on a busy member.
    private const double CompactionSpeed = 50 << 20;

    private static readonly TimeSpan Lasting = TimeSpan.FromMinutes(1);

    private long? _compacted;
    private bool _needsMoreRoom;

    private long Live => meter.InUse - meter.History;

    private long Margin => levels.Quota / 50;

    /// <summary>Notes that a chosen compaction has taken place.</summary>
    public void OnCompacted() => _compacted = clock.GetTimestamp();

    /// <summary>Returns the revision that makes lasting room below the quota, if history is what fills it.</summary>
    /// <param name="isFull">Whether the cluster already rejects writes.</param>
    /// <param name="fileSize">The size of the database, including its free pages.</param>
    public long ForQuota(bool isFull, long fileSize)
    {
        // If the database has filled up soon after an early compaction, the writes need more room than it made.
        _needsMoreRoom = (_needsMoreRoom || isFull) && HasCompactedWithin(Lasting);
        long target = _needsMoreRoom ? 0 : levels.Target;
        long excess = meter.InUse - Math.Max(target, Live + ((levels.Roomy - Live) / 4));
        if (Live > levels.Roomy || excess <= 0 || (!isFull && meter.History < meter.InUse / 6))
        {
            return 0;
        }

        long wanted = meter.RevisionThatFrees(excess);
        if (isFull || IsAboutToFill(fileSize))
        {
            return sizeLimit > 0 ? Math.Min(wanted, recent.RevisionOfAge(KeptTime)) : wanted;
        }

        // Each compaction reads the whole database, so one that frees little is not worth it.
        long old = recent.RevisionOfAge(RecentWrites.UndoTime);
        return old >= meter.RevisionThatFrees(Margin) ? Math.Min(wanted, old) : 0;
    }

    /// <summary>Returns the revision that halves the history, if that helps to stay below the explicit size.</summary>
    public long ForSizeLimit()
    {
        bool helps = meter.History >= meter.InUse / (Live < sizeLimit ? 16 : 6);
        return helps && !HasCompactedWithin(KeptTime)
            ? Math.Min(meter.RevisionThatFrees(meter.History / 2), recent.RevisionOfAge(KeptTime))
            : 0;
    }

    // Writes continue while the compaction runs, so it must begin before they would be refused.
    private bool IsAboutToFill(long fileSize)
    {
        long size = fileSize - meter.InUse < fileSize / 10 ? Math.Max(fileSize, meter.InUse) : meter.InUse;
        double seconds = 1 + (meter.InUse / CompactionSpeed);
        return size + Margin + (recent.Growth * seconds) > levels.Writable;
    }

    private bool HasCompactedWithin(TimeSpan time) => _compacted is { } last && clock.GetElapsedTime(last) < time;
}
