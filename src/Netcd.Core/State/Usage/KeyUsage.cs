namespace Netcd.Core.State.Usage;

/// <summary>The space of one or more keys, as the sum of the lengths of keys and values.</summary>
/// <param name="Keys">The number of keys that exist.</param>
/// <param name="LiveBytes">The size of their current revisions.</param>
/// <param name="HistoryBytes">The size of the revisions that a compaction would remove.</param>
/// <param name="Revisions">The number of those revisions.</param>
internal readonly record struct KeyUsage(long Keys, long LiveBytes, long HistoryBytes = 0, long Revisions = 0)
{
    public static KeyUsage operator +(KeyUsage a, KeyUsage b) =>
        new(a.Keys + b.Keys, a.LiveBytes + b.LiveBytes, a.HistoryBytes + b.HistoryBytes, a.Revisions + b.Revisions);

    public static KeyUsage operator -(KeyUsage a, KeyUsage b) =>
        new(a.Keys - b.Keys, a.LiveBytes - b.LiveBytes, a.HistoryBytes - b.HistoryBytes, a.Revisions - b.Revisions);
}
