using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;

namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>Estimates how much space a compaction to each revision would free. Not thread-safe.</summary>
/// <remarks>
/// A compaction to a revision removes the records that the changes up to it have replaced. The meter adds up their
/// sizes in the order of those changes. It continues where it stopped, so it reads each record only once between two
/// compactions.
/// </remarks>
internal sealed class HistoryMeter(MvccStore store, Func<int> countLeases, IWorld world)
{
    /// <summary>The bytes that a record takes in a page, apart from its encoded pair.</summary>
    public const int RecordOverhead = 16 + RevisionKey.Length;

    private const int LeaseBytes = 64;
    private const int SliceRecords = 20_000;
    private const int SliceBytes = 32 << 20;
    private const int MarksPerDatabase = 1024;

    private readonly List<(long Revision, long Freed)> _marks = [];
    private long _compacted = long.MinValue;
    private long _revision;
    private Revision _next;
    private long _stored;
    private long _freed;
    private long _lastFreeing;
    private double _pageBytesPerByte = 1;

    private enum Slice { Unfinished, Finished, Impossible }

    /// <summary>The bytes of the database that were in use at the last update.</summary>
    public long InUse { get; private set; }

    /// <summary>The part of <see cref="InUse"/> that is history.</summary>
    public long History => (long)(_freed * _pageBytesPerByte);

    /// <summary>Returns the oldest revision whose compaction frees a number of bytes, or else all history.</summary>
    public long RevisionThatFrees(long bytes) =>
        _marks.FirstOrDefault(mark => mark.Freed * _pageBytesPerByte >= bytes, (_lastFreeing, 0)).Item1;

    /// <summary>Reads the new records. Returns false while a compaction runs, because sizes then mislead.</summary>
    /// <param name="isUrgent">Whether to read without pausing for requests.</param>
    /// <param name="cancellation">Stops the update.</param>
    /// <exception cref="Netcd.Storage.InvalidDatabaseException">A page is damaged.</exception>
    public async Task<bool> UpdateAsync(Func<bool> isUrgent, CancellationToken cancellation)
    {
        bool isCurrent = _revision == store.CurrentRevision && _compacted == store.CompactedRevision;
        Slice slice = isCurrent ? Slice.Finished : Slice.Unfinished;
        while (slice == Slice.Unfinished)
        {
            cancellation.ThrowIfCancellationRequested();
            long started = world.Clock.GetTimestamp();
            slice = await world.RunAsync("measure history", ReadSlice);
            if (slice == Slice.Unfinished && !isUrgent() && store.Backend.Pace is { } pace)
            {
                await Task.Delay(pace.PauseAfter(world.Clock.GetElapsedTime(started)), world.Clock, cancellation);
            }
        }

        // Pages are partly empty, so records take more than their own size. The newest ones are not in pages yet.
        long leases = (long)countLeases() * LeaseBytes;
        InUse = Math.Max(store.Backend.SizeInUse, _stored);
        _pageBytesPerByte = Math.Clamp((double)(InUse - leases) / Math.Max(1, _stored), 1, 3);
        return slice == Slice.Finished && _compacted == store.CompactedRevision;
    }

    private Slice ReadSlice()
    {
        if (store.TryAcquireView() is not { } view)
        {
            return Slice.Impossible;
        }

        try
        {
            if (view.IsCompacting())
            {
                return Slice.Impossible;
            }

            if (_compacted != view.Compacted)
            {
                (_compacted, _revision, _next, _stored, _freed, _lastFreeing) = (view.Compacted, 0, default, 0, 0, 0);
                _marks.Clear();
            }

            return Read(view);
        }
        finally
        {
            view.Release();
        }
    }

    private Slice Read(MvccView view)
    {
        int records = 0;
        long end = _stored + SliceBytes;
        bool isFinished = view.State.Snapshot.ScanRevisions(_next, view.Revision, (revision, isTombstone, pair) =>
        {
            long freed = isTombstone ? RecordOverhead + pair.Length : 0;
            if (revision.Main > _compacted && KeyValueView.TryParse(pair, out KeyValueView change)
                && change.Version != 1
                && view.State.Index.Find(change.Key, revision.Main - 1) is KeyAt { Exists: true } before
                && view.State.Snapshot.TryGetRevision(before.Revision, out ReadOnlySpan<byte> replaced))
            {
                freed += RecordOverhead + replaced.Length;
            }

            // The last compaction has kept the tombstones of its own revision, and any later one removes them.
            Add(Math.Max(revision.Main, _compacted + 1), freed);
            _stored += RecordOverhead + pair.Length;
            _next = new Revision(revision.Main, revision.Sub + 1);
            return ++records < SliceRecords && _stored < end;
        });
        _revision = isFinished ? view.Revision : 0;
        return isFinished ? Slice.Finished : Slice.Unfinished;
    }

    private void Add(long revision, long freed)
    {
        if (freed > 0)
        {
            (_freed, _lastFreeing) = (_freed + freed, revision);
            if (_marks.Count == 0 || _freed - _marks[^1].Freed > store.Backend.SizeInUse / MarksPerDatabase)
            {
                _marks.Add((revision, _freed));
            }
        }
    }
}
