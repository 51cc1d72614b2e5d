using System.Runtime.CompilerServices;
using Netcd.Primitives;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

internal sealed partial class WriteAheadLog
{
    private WalSnapshotMark _newestMark;
    private volatile StrongBox<WalSnapshotMark> _durableSnapshot = new();

    /// <summary>
    /// The snapshot that the next startup uses if its <c>.snap</c> file exists. It is the newest one whose mark is
    /// durable and not above the durable commit index. Thread-safe.
    /// </summary>
    public WalSnapshotMark DurableSnapshot => _durableSnapshot.Value;

    /// <summary>The number of the oldest segment that a restart needs, also after a close. Thread-safe.</summary>
    internal ulong FirstNeededSegment => Volatile.Read(ref _firstNeeded);

    /// <summary>
    /// Records that a snapshot was saved, and syncs that record and all earlier ones. The <c>.snap</c> file must
    /// already be durable.
    /// </summary>
    /// <exception cref="ArgumentException">A mark above index 0 has no conf state.</exception>
    /// <exception cref="IOException">The disk failed, and the WAL is now unusable.</exception>
    public void SaveSnapshot(WalSnapshotMark mark)
    {
        ThrowIfUnusable();
        if (mark.ConfState.IsEmpty && mark.Index > 0)
        {
            throw new ArgumentException("Missing ConfState", nameof(mark));
        }

        _encoder.Append(WalRecordType.Snapshot, WalMessages.Encode(mark));
        LastIndex = Math.Max(LastIndex, mark.Index);
        _newestMark = mark;
        Guarded(static wal =>
        {
            wal.WritePending();
            wal.Sync();
        });
    }

    /// <summary>Unlocks the segments that a durable snapshot has made obsolete, so that they can be purged.</summary>
    /// <param name="index">
    /// The index of the snapshot, which must not exceed that of <see cref="DurableSnapshot"/>.
    /// </param>
    public void ReleaseTo(ulong index)
    {
        Invariant.That(index <= DurableSnapshot.Index, "releasing WAL segments that a restart may need");
        int next = _segments.FindIndex(s => s.Name.FirstIndex >= index);
        int release = (next < 0 ? _segments.Count : next) - 1;
        Volatile.Write(ref _firstNeeded, _segments[Math.Max(release, 0)].Name.Sequence);
        for (int i = 0; i < release; i++)
        {
            _segments[i].Dispose();
        }

        _segments.RemoveRange(0, Math.Max(release, 0));
    }

    /// <summary>Returns the number of a deleted segment that a restart needs, or null. Thread-safe.</summary>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    internal ulong? FindMissingSegment()
    {
        // The two limits enclose the listing, so that neither a new segment nor a purge looks like a loss.
        ulong tail = _namedTail.Name.Sequence;
        HashSet<ulong> present =
            [.. WalFileName.List(_disk, _directory, NullLog.Instance).Select(static name => name.Sequence)];
        ulong needed = FirstNeededSegment;

        // A start reads all segments to find the snapshots, so even the obsolete ones must not have a gap.
        for (ulong sequence = Math.Min(needed, present.Min()); sequence < tail; sequence++)
        {
            if (!present.Contains(sequence))
            {
                return sequence;
            }
        }

        return null;
    }

    private void NoteDurableSnapshot()
    {
        if (_newestMark.Index <= State.Commit && _newestMark != DurableSnapshot)
        {
            _durableSnapshot = new(_newestMark);
        }
    }
}
