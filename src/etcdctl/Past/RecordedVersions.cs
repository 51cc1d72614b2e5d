using Netcd.Backup.Restoring;
using Netcd.Protocol.Mvcc;

namespace Netcd.Etcdctl.Past;

/// <summary>Collects the changes of selected keys from a backup.</summary>
internal sealed class RecordedVersions(KeySelection selection, KeyVersions versions) : IChangeSink
{
    /// <summary>The position from which the changes follow each other without a gap.</summary>
    public long Start { get; private set; }

    /// <summary>The oldest revision whose state those changes show, or 0 if they begin with an empty cluster.</summary>
    public long CompactedAt { get; private set; }

    /// <summary>The last revision before a gap that ends at <see cref="CompactedAt"/>, or 0 if there is none.</summary>
    public long BeforeGap { get; private set; }

    public bool Wants(ReadOnlySpan<byte> key) => selection.Contains(key);

    public void Begin(long reached, long compactedAt) =>
        (Start, BeforeGap, CompactedAt) = (versions.End, reached, compactedAt);

    public void Add(KeyValue pair, DateTimeOffset? time) => versions.Add(pair);
}
