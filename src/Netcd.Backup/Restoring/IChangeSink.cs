using Netcd.Protocol.Mvcc;

namespace Netcd.Backup.Restoring;

/// <summary>Receives the changes of keys from a <see cref="ChangeReader"/>.</summary>
internal interface IChangeSink
{
    bool Wants(ReadOnlySpan<byte> key);

    /// <summary>
    /// Announces a state that does not continue the earlier changes. The pairs that a compaction has kept come next,
    /// and then all later changes.
    /// </summary>
    /// <param name="reached">The last revision that was passed on, or 0 at the start.</param>
    /// <param name="compactedAt">The revision of that compaction, or 0 if there was none.</param>
    void Begin(long reached, long compactedAt);

    /// <summary>Takes the next change of a wanted key.</summary>
    /// <param name="pair">The key after the change. Its version is 0 if it was deleted.</param>
    /// <param name="time">When it was recorded, or null if it comes from a full copy, which has no times.</param>
    void Add(KeyValue pair, DateTimeOffset? time);
}
