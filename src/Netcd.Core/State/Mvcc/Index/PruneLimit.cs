namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// Decides how far an index may be pruned. A reader that comes back to the index pins its revision, and pruning stops
/// there until the reader has left. Thread-safe.
/// </summary>
internal sealed class PruneLimit
{
    private readonly Lock _lock = new();
    private readonly Dictionary<long, int> _pins = [];
    private long _compacted = long.MinValue;
    private int _outdatedPins;

    /// <summary>Keeps a revision readable. Returns false if a compaction has already passed it.</summary>
    public bool TryPin(long revision)
    {
        lock (_lock)
        {
            if (revision >= _compacted)
            {
                _pins[revision] = _pins.GetValueOrDefault(revision) + 1;
            }

            return revision >= _compacted;
        }
    }

    /// <summary>Ends a pin, and returns true if it was the last one that held pruning back.</summary>
    public bool Unpin(long revision)
    {
        lock (_lock)
        {
            if (--_pins[revision] == 0)
            {
                _pins.Remove(revision);
            }

            return revision < _compacted && --_outdatedPins == 0;
        }
    }

    /// <summary>Notes a compaction, and returns the revision through which the index may be pruned.</summary>
    public long Advance(long compacted)
    {
        lock (_lock)
        {
            _compacted = Math.Max(_compacted, compacted);
            _outdatedPins = _pins.Where(pin => pin.Key < _compacted).Sum(static pin => pin.Value);
            return _outdatedPins == 0 ? _compacted : _pins.Keys.Min();
        }
    }
}
