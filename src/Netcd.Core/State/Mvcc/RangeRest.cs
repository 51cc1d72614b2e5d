using System.Buffers;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Storage;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// The remainder of a large response, which is copied from storage as it is sent. It holds one state of the store, and
/// so prevents pages from being reused, until it is written or disposed. Thread-safe.
/// </summary>
internal sealed class RangeRest : IDisposable, ILargeBody
{
    private readonly Lock _lock = new();
    private readonly MvccStore _store;
    private readonly List<Part> _parts = [];
    private MvccView? _view;
    private byte[] _end = [];
    private long _listed;
    private int _located;
    private int _next;

    /// <summary>Takes over an acquired state. Call <see cref="Add"/> and then <see cref="Prepare"/>.</summary>
    internal RangeRest(MvccStore store, MvccView view) => (_store, _view) = (store, view);

    /// <summary>The exact total size of the remainder in bytes. It does not change as fields are written.</summary>
    public long Size { get; private set; }

    /// <summary>The number of keys in all of its ranges, of which a page has only some.</summary>
    internal long Count => _parts.Sum(static part => part.Pairs.Count);

    /// <summary>Whether the lists did not fit in memory and were dropped, so that there is no response.</summary>
    internal bool IsTooLarge { get; private set; }

    /// <summary>Whether the response belongs to a request that went through the log.</summary>
    internal bool IsOfWrite { get; set; }

    bool ILargeBody.IsOfWrite => IsOfWrite;

    /// <summary>Whether <see cref="Prepare"/> has run. Until then, the result's body is only an outline.</summary>
    internal bool IsPrepared { get; private set; }

    /// <summary>The memory for the lists. Once they are prepared, it is the amount that they still hold.</summary>
    internal ResourcePool.Reservation? Memory
    {
        get;
        set
        {
            field = value;
            if (IsPrepared)
            {
                value?.Resize(HeldBytes);
            }
        }
    }

    private long HeldBytes => _parts.Sum(static part => part.Pairs.HeldBytes);

    /// <summary>Writes the next bytes. Does nothing once all are written or this object is disposed.</summary>
    /// <param name="output">The destination.</param>
    /// <param name="limit">
    /// About how many bytes to write from the store. With <see cref="int.MaxValue"/>, everything is written.
    /// </param>
    /// <exception cref="InvalidDatabaseException">A page was damaged after the range began.</exception>
    public void WriteNext(IBufferWriter<byte> output, int limit)
    {
        lock (_lock)
        {
            Invariant.That(IsPrepared, "a response is written before its size is known");
            for (bool continues = true; continues && _view is not null;)
            {
                Part part = _parts[_next];
                output.Write(part.Before);
                part.Before = [];
                if (!part.Pairs.WritePiece(_view.State, output, limit))
                {
                    return;
                }

                part.Pairs.Dispose();
                if (++_next == _parts.Count)
                {
                    output.Write(_end);
                    LetGo();
                }

                continues = limit == int.MaxValue || part.Size == 0;
            }
        }
    }

    /// <summary>
    /// Releases the state and looks the unwritten pairs up in the newest one, so that a slow client does not hold old
    /// pages. It does nothing if a compaction may have removed them from the newest state.
    /// </summary>
    public void Release() => TryMoveToNewestState();

    /// <summary>Releases the state and the reserved memory.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            LetGo();
        }
    }

    bool ILargeBody.IsInTheWay()
    {
        // A timer asks this, and the writer may hold the lock while it waits for the disk. The client is not to blame.
        if (!_lock.TryEnter())
        {
            return false;
        }

        try
        {
            return !TryMoveToNewestState() || (_view is not null && Memory is { IsContended: true });
        }
        finally
        {
            _lock.Exit();
        }
    }

    /// <summary>Takes over a list of pairs, and returns the number for its placeholder.</summary>
    internal int Add(ref RangePairs pairs, in RangeOrder order)
    {
        // A single list is never larger than the key index, but a transaction can repeat it many times.
        _listed += pairs.Listed;
        IsTooLarge |= _parts.Count > 0 && _listed > _store.World.BytesOf(MemoryPlan.LargestResponse) / RequestCost.BytesPerKey;
        _parts.Add(new Part { Pairs = pairs, Order = order });
        pairs = default;
        if (IsTooLarge)
        {
            LetGo();
        }

        return _parts.Count - 1;
    }

    /// <summary>Does one short step of the work of <see cref="Prepare"/>, and returns false if none is left.</summary>
    /// <exception cref="InvalidDatabaseException">A page is damaged.</exception>
    internal bool ContinuePreparing()
    {
        if (IsTooLarge || _located == _parts.Count)
        {
            return false;
        }

        Part part = _parts[_located];
        part.IsArranged = part.IsArranged || !part.Pairs.ContinueArranging(_view!.State, part.Order);
        if (part.IsArranged && !part.Pairs.ContinueMeasuring(_view!.State, ref part.Size))
        {
            Size += part.Size;
            _located++;
        }

        return _located < _parts.Count;
    }

    /// <summary>Sorts and locates the pairs, which can take long, and computes <see cref="Size"/>.</summary>
    /// <param name="outline">The response with its placeholders, or nothing for the rest of a single range.</param>
    /// <param name="isTxn">Whether the outline is that of a transaction.</param>
    /// <exception cref="InvalidDatabaseException">A page is damaged.</exception>
    /// <exception cref="InsufficientMemoryException">The response has too many keys.</exception>
    internal void Prepare(ReadOnlySpan<byte> outline, bool isTxn)
    {
        if (IsTooLarge)
        {
            throw new InsufficientMemoryException(
                "the response has too many keys for the member's memory; read fewer keys in one transaction");
        }

        while (ContinuePreparing())
        {
        }

        if (!outline.IsEmpty)
        {
            List<byte[]> gaps = new ResponseLayout([.. _parts.Select(static part => part.Size)]).Split(outline, isTxn);
            Invariant.That(gaps.Count == _parts.Count + 1, "a response does not have one placeholder for each list");
            for (int i = 0; i < _parts.Count; i++)
            {
                _parts[i].Before = gaps[i];
            }

            _end = gaps[^1];
            Size += gaps.Sum(static gap => gap.Length);
        }

        Memory?.Resize(HeldBytes);
        IsPrepared = true;
    }

    /// <summary>Replaces an outline with the whole response, and disposes this object.</summary>
    internal void Expand(PooledBuffer outline, bool isTxn)
    {
        using (this)
        {
            Prepare(outline.Written, isTxn);
            outline.Truncate(0);
            WriteNext(outline, int.MaxValue);
        }
    }

    /// <summary>Does the same as <see cref="Release"/>.</summary>
    /// <returns>False if an old state is still held.</returns>
    internal bool TryMoveToNewestState()
    {
        lock (_lock)
        {
            if (_view is null || _store.TryAcquireView() is not { } newest)
            {
                return _view is null;
            }

            bool hasSamePages = newest.State.Snapshot.Pages == _view.State.Snapshot.Pages;

            // A cursor keeps its index, which would double that memory after the store has been replaced.
            bool isReplaced = newest.State.Index != _view.State.Index;
            if (hasSamePages || isReplaced || _parts.Skip(_next).Any(part => part.Pairs.ReadAt < newest.Compacted))
            {
                newest.Release();
                return hasSamePages;
            }

            _parts.ForEach(static part => part.Pairs.ForgetLocations());
            _view.Release();
            _view = newest;
            return true;
        }
    }

    private void LetGo()
    {
        _parts.ForEach(static part => part.Pairs.Dispose());
        _view?.Release();
        _view = null;
        Memory?.Dispose();
    }

    private sealed class Part
    {
        public RangePairs Pairs;
        public long Size;
        public bool IsArranged;

        public RangeOrder Order { get; init; }

        /// <summary>The bytes between the previous list and this one.</summary>
        public byte[] Before { get; set; } = [];
    }
}
