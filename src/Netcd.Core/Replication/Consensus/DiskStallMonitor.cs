using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Reports a disk that has stopped responding, and whether the member can still serve its clients from memory. The
/// properties are thread-safe.
/// </summary>
internal sealed class DiskStallMonitor
{
    // A database commit can be large, so it gets more time than a sync of the WAL.
    private static readonly TimeSpan WalLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DatabaseLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ApplyLimit = TimeSpan.FromSeconds(1);

    private readonly RaftMetrics _metrics;
    private readonly ILog _log;
    private volatile string? _cause;
    private volatile bool _isRefusing;
    private bool _wasLate;
    private ulong _applied;
    private TimeSpan _advancedAt;

    internal DiskStallMonitor(RaftMetrics metrics, ILog log) => (_metrics, _log) = (metrics, log);

    /// <summary>Raised on the Raft loop when <see cref="IsRefusing"/> changes, with its new value.</summary>
    public event Action<bool>? RefusingChanged;

    /// <summary>A sentence that says what has stalled, or null while the disk responds.</summary>
    public string? Cause => _cause;

    /// <summary>
    /// Whether the stall keeps this member from following a cluster that makes progress. It then fails requests at
    /// once, so that clients move to another member.
    /// </summary>
    public bool IsRefusing => _isRefusing;

    /// <summary>Takes the measurements of one tick. Raft loop only.</summary>
    /// <param name="wal">How long the WAL has not finished a sync that entries wait for.</param>
    /// <param name="database">How long the current database commit has taken.</param>
    /// <param name="applied">This member's applied index.</param>
    /// <param name="committed">The highest index known to be committed, or 0 if no other member could serve.</param>
    /// <param name="now">The time of this turn.</param>
    internal void OnTick(TimeSpan wal, TimeSpan database, ulong applied, ulong committed, TimeSpan now)
    {
        _metrics.WalStall.Set(wal.TotalSeconds);
        _metrics.DatabaseStall.Set(database.TotalSeconds);

        // One late tick is not enough, because the whole process may have been paused.
        bool isLate = wal >= WalLimit || database >= DatabaseLimit;
        string? cause = !isLate || !_wasLate ? null
            : wal >= WalLimit ? "the disk is not completing writes to the WAL"
            : "the disk is not completing writes to the database";
        _wasLate = isLate;
        if (cause is not null && _cause is null)
        {
            _log.Warn("the disk has stalled; check it, or replace this member", [("cause", cause)]);
        }
        else if (cause is null && _cause is not null)
        {
            _log.Info("the disk responds again");
        }

        _cause = cause;
        if (applied != _applied || applied >= committed)
        {
            (_applied, _advancedAt) = (applied, now);
        }

        SetRefusing(cause is not null && now - _advancedAt >= ApplyLimit);
    }

    private void SetRefusing(bool isRefusing)
    {
        if (isRefusing == _isRefusing)
        {
            return;
        }

        _isRefusing = isRefusing;
        if (isRefusing)
        {
            _log.Error(
                "refusing requests and closing client connections, because the stalled disk keeps this member from "
                + "following the cluster",
                [("cause", _cause ?? "")]);
        }

        RefusingChanged?.Invoke(isRefusing);
    }
}
