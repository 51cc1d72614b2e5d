using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.Backup.Restoring;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Past;

/// <summary>A change of a key.</summary>
/// <param name="Pair">The key after the change. Its version is 0 if it was deleted.</param>
/// <param name="Time">When it happened, or null if that is not known.</param>
internal sealed record KeyChange(KeyValue Pair, DateTimeOffset? Time);

/// <summary>Takes the changes of one key and returns them newest first. Many changes go to a temporary file.</summary>
internal sealed class KeyChanges(ByteString key) : IChangeSink, IDisposable
{
    private readonly ValueSpool _spool = new();
    private (long Offset, int Length) _newest;
    private long _known;

    /// <summary>The revision before which the changes are compacted, or 0.</summary>
    public long CompactedAt { get; set; }

    /// <summary>A value from before all changes that were added, or null.</summary>
    public KeyValue? Kept { get; set; }

    /// <summary>The revisions whose changes are missing, although earlier ones are not.</summary>
    public List<(long First, long Last)> Gaps { get; } = [];

    public bool Wants(ReadOnlySpan<byte> other) => other.SequenceEqual(key.Span);

    public void Begin(long reached, long compactedAt)
    {
        _known = reached;
        if (reached == 0)
        {
            CompactedAt = compactedAt;
        }
        else
        {
            Gaps.Add((reached + 1, compactedAt));
        }
    }

    public void Add(KeyValue pair, DateTimeOffset? time)
    {
        // The state after a gap repeats the values that did not change in it.
        if (pair.ModRevision > _known)
        {
            var link = new Link(_newest.Offset, _newest.Length, time?.UtcTicks ?? 0);
            byte[] record = [.. MemoryMarshal.AsBytes([link]), .. pair.ToByteArray()];
            _newest = (_spool.Add(record), record.Length);
        }
    }

    public IEnumerable<KeyChange> NewestFirst()
    {
        for ((long offset, int length) = _newest; length > 0;)
        {
            ByteString record = _spool.Read(offset, length);
            (offset, length, long ticks) = MemoryMarshal.Read<Link>(record.Span);
            yield return new(
                KeyValue.Parser.ParseFrom(record.Span[Unsafe.SizeOf<Link>()..]),
                ticks == 0 ? null : new DateTimeOffset(ticks, TimeSpan.Zero));
        }

        if (Kept is not null)
        {
            yield return new(Kept, null);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _spool.Dispose();

    /// <summary>The start of a record: where the record before it is, and its own time.</summary>
    private readonly record struct Link(long Offset, int Length, long Ticks);
}
