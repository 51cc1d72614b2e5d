using System.Numerics;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Scheduling;

/// <summary>The memory of one large request, from its first bytes to its response. Thread-safe.</summary>
/// <remarks>
/// A request waits for a turn in a pool before the rest of it is received, so a flood arrives as fast as the member can
/// serve it. A turn lasts while the request arrives quickly, and then while the member is busy with writes. Without a
/// turn, the request is charged to <see cref="SlowUploads"/> for what has arrived, and it takes another turn once it is
/// complete. Nobody therefore waits long for a slow client, or for a request that a proxy holds behind a waiting one.
/// </remarks>
/// <param name="scheduler">Provides the clock and the account of slow uploads.</param>
/// <param name="pool">The pool that hands out the turns.</param>
/// <param name="origin">The call, which is dropped from the queue if its caller leaves.</param>
/// <param name="flow">The flow that is charged.</param>
/// <param name="abort">Ends the call without waiting for it. The argument tells whether it may have run.</param>
internal sealed class Upload(
    RequestScheduler scheduler, ResourcePool pool, RequestOrigin origin, Flow flow, Action<bool> abort) : IDisposable
{
    /// <summary>The time between two checks of a turn.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A request keeps its turn if this much arrives between two checks.</summary>
    public const int MinProgress = 128 << 10;

    private readonly Lock _lock = new();
    private ResourcePool.Reservation? _turn;
    private ITimer? _timer;
    private long _arrived;
    private long _checked;
    private bool _isComplete;
    private bool _isOver;

    public Flow Flow => flow;

    // Buffers grow by doubling.
    private long Held => _isComplete ? _arrived : (long)BitOperations.RoundUpToPowerOf2((ulong)_arrived);

    /// <summary>Waits for a turn, unless the request has one. The caller must not receive more meanwhile.</summary>
    /// <param name="bytes">The memory that the request will probably need.</param>
    /// <param name="isComplete">Whether all of it has arrived.</param>
    public async ValueTask<EtcdError> TakeTurnAsync(long bytes, bool isComplete)
    {
        lock (_lock)
        {
            if (_turn is not null || _isOver)
            {
                return Keep(_turn, bytes, isComplete);
            }
        }

        ResourcePool.Reservation turn = await pool.ReserveAsync(origin, flow, bytes, int.MaxValue);
        lock (_lock)
        {
            if (turn.Error == EtcdError.None)
            {
                return Keep(turn, bytes, isComplete);
            }
        }

        turn.Dispose();
        return turn.Error;
    }

    /// <summary>Sets the bytes that have arrived and are held. This may end the request.</summary>
    public void OnArrived(long bytes)
    {
        lock (_lock)
        {
            (long before, _arrived) = (Held, bytes);
            if (_turn is not null || _isOver || Held == before)
            {
                return;
            }

            scheduler.SlowUploads.Charge(this, Held);
        }

        scheduler.SlowUploads.EndExcess();
    }

    /// <summary>Ends the request because memory is short, unless it has a turn again or is over.</summary>
    public void End()
    {
        lock (_lock)
        {
            if (_turn is null && !_isOver)
            {
                Dispose();
                abort(_isComplete);
            }
        }
    }

    /// <summary>Releases the memory. The call is not used afterward, so its object may serve another one.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isOver = true;
            EndTurn();
            scheduler.SlowUploads.Charge(this, 0);
        }
    }

    private EtcdError Keep(ResourcePool.Reservation? turn, long bytes, bool isComplete)
    {
        if (_isOver || turn is null)
        {
            turn?.Dispose();
            return EtcdError.TooManyRequests;
        }

        (_turn, _isComplete, _arrived) = (turn, isComplete, isComplete ? bytes : _arrived);
        turn.Resize(bytes);
        scheduler.SlowUploads.Charge(this, 0);
        _timer ??= scheduler.World.Clock.CreateTimer(
            static own => ((Upload)own!).Check(), this, CheckInterval, CheckInterval);
        return EtcdError.None;
    }

    private void Check()
    {
        lock (_lock)
        {
            (long progress, _checked) = (_arrived - _checked, _arrived);
            if (_turn is null || progress >= MinProgress
                || (_isComplete && scheduler.Writes.Used >= WindowController.MinSize))
            {
                return;
            }

            EndTurn();
            scheduler.SlowUploads.Charge(this, Held);
        }

        scheduler.SlowUploads.EndExcess();
    }

    private void EndTurn()
    {
        _timer?.Dispose();
        _turn?.Dispose();
        (_timer, _turn) = (null, null);
    }
}
