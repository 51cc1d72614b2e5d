using Netcd.Core.Backend;
using Netcd.Protocol.Codec;

namespace Netcd.Core.Mvcc;

/// <summary>Keeps the history from a revision on readable, even if a compaction removes it. Thread-safe.</summary>
/// <remarks>
/// A held state keeps its pages from being reused, so the pin moves to the newest state every second. After a
/// compaction has made that impossible, it lasts for one more minute.
/// </remarks>
internal sealed class HistoryPin : IDisposable
{
    private const int MaxOutdatedChecks = 60;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly MvccStore _store;
    private readonly ITimer _timer;
    private MvccView? _view;
    private int _outdatedChecks;

    /// <summary>Holds the states from a revision on, as far as they are not compacted yet.</summary>
    public HistoryPin(MvccStore store, long revision)
    {
        (_store, _view) = (store, store.AcquireView());
        Oldest = Math.Max(revision, _view.Compacted);
        _timer = store.Clock.CreateTimer(_ => Check(), null, CheckInterval, CheckInterval);
    }

    /// <summary>The oldest revision whose state is held.</summary>
    public long Oldest { get; }

    /// <summary>Writes the encoded pair that a change stored, or returns false if the pin has ended.</summary>
    /// <param name="change">The newest change of a key in one of the held states.</param>
    /// <param name="writer">Copies the part of the pair that it needs.</param>
    public bool TryWrite(Revision change, ref PieceWriter writer)
    {
        lock (_lock)
        {
            writer.Raw(_view is null ? default : _view.State.Pair(change));
            return _view is not null;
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

    private void Check()
    {
        lock (_lock)
        {
            if (_view is null || _store.TryAcquireView() is not { } newest)
            {
                return;
            }

            bool canMove = newest.Compacted <= Oldest;
            (canMove ? _view : newest).Release();
            _view = canMove ? newest : _view;
            if (!canMove && ++_outdatedChecks > MaxOutdatedChecks)
            {
                Dispose();
            }
        }
    }
}
