using Netcd.Primitives;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Tracks the entries that wait for the WAL, and tells whether the disk is slow. Raft loop only.</summary>
/// <param name="maxBytes">How much may wait while the member still works ahead of its WAL.</param>
internal sealed class WalBacklog(long maxBytes)
{
    private const int BytesPerEntry = 128;
    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(20);

    private readonly Queue<(TimeSpan At, long Bytes)> _waiting = new();
    private long _bytes;
    private TimeSpan _lastLatency;
    private TimeSpan _lastProgress;

    /// <summary>Whether every entry is durable.</summary>
    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>When the oldest waiting entry makes the disk count as slow, or null if none waits.</summary>
    public TimeSpan? SlowAt => IsEmpty ? null : _waiting.Peek().At + SlowSync;

    /// <summary>Notes a storage-append message that goes to the WAL.</summary>
    public void OnAppend(in Message append, TimeSpan now)
    {
        long bytes = 0;
        foreach (ref readonly Entry entry in append.Entries.Span)
        {
            bytes += BytesPerEntry + entry.Data.Length;
        }

        if (bytes > 0)
        {
            _waiting.Enqueue((now, bytes));
            _bytes += bytes;
        }
    }

    /// <summary>Notes that the oldest storage-append message is durable.</summary>
    public void OnPersisted(in Message append, TimeSpan now)
    {
        if (!append.Entries.IsEmpty)
        {
            (TimeSpan at, long bytes) = _waiting.Dequeue();
            (_bytes, _lastLatency, _lastProgress) = (_bytes - bytes, now - at, now);
            Invariant.That(IsEmpty == (_bytes == 0), "the size of the WAL backlog does not match its entries");
        }
    }

    /// <summary>
    /// Returns whether the member should receive and apply committed entries without waiting for its WAL. That is so
    /// while the disk is slow, until the backlog reaches its limit.
    /// </summary>
    public bool WorksAhead(TimeSpan now) => _bytes < maxBytes && (_lastLatency >= SlowSync || now >= SlowAt);

    /// <summary>Returns for how long entries have waited without any sync finishing.</summary>
    public TimeSpan StalledFor(TimeSpan now) =>
        IsEmpty ? TimeSpan.Zero : now - (_waiting.Peek().At > _lastProgress ? _waiting.Peek().At : _lastProgress);
}
