using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>Keeps the history from a revision on readable, even if a compaction removes it. Thread-safe.</summary>
/// <remarks>
/// A held state keeps its pages from being reused, so the pin moves to the newest state every second. After a
/// compaction has made that impossible, it lasts until its <see cref="StallTimer"/> ends it.
/// </remarks>
internal sealed class HistoryPin : IDisposable
{
    private readonly Lock _lock = new();
    private readonly MvccStore _store;
    private readonly StallTimer _timer;
    private MvccView? _view;

    /// <summary>Holds the states from a revision on, as far as they are not compacted yet.</summary>
    public HistoryPin(MvccStore store, long revision)
    {
        (_store, _view) = (store, store.AcquireView());
        Oldest = Math.Max(revision, _view.Compacted);
        _timer = new StallTimer(store.Clock, IsOutdated, Dispose);
    }

    /// <summary>The oldest revision whose state is held.</summary>
    public long Oldest { get; }

    /// <summary>Writes the encoded pair that a change stored, or returns false if the pin has ended.</summary>
    /// <param name="change">The newest change of a key in one of the held states.</param>
    /// <param name="writer">Copies the part of the pair that it needs.</param>
    public bool TryWrite(Revision change, ref PieceWriter writer)
    {
        // The read may wait for the disk, so it must not hold the lock that closing a watch stream needs.
        MvccView? view;
        lock (_lock)
        {
            view = _view?.Share();
        }

        try
        {
            writer.Raw(view is null ? default : view.State.Pair(change));
            return view is not null;
        }
        finally
        {
            view?.Release();
        }
    }

    /// <summary>Releases the history.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        lock (_lock)
        {
            _view?.Release();
            _view = null;
        }
    }

    private bool IsOutdated()
    {
        lock (_lock)
        {
            if (_view is null || _store.TryAcquireView() is not { } newest)
            {
                return false;
            }

            bool canMove = newest.Compacted <= Oldest;
            (canMove ? _view : newest).Release();
            _view = canMove ? newest : _view;
            if (canMove)
            {
                _timer.OnProgress();
            }

            return !canMove;
        }
    }
}
