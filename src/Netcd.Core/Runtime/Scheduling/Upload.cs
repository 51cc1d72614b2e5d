using System.Numerics;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>The memory of one large request, from its first bytes to its response. Thread-safe.</summary>
/// <remarks>
/// A request waits for a turn before the rest of it is received, so a flood arrives as fast as the member can serve it.
/// A turn lasts while the request arrives quickly, and then while the member is busy with writes. Otherwise, the
/// request is charged to <see cref="SlowUploads"/> for what it holds. Other requests therefore never wait long for a
/// slow client, or for a request that a proxy holds behind a waiting one.
/// </remarks>
/// <param name="scheduler">Provides the clock, the memory for decoding and the account of slow uploads.</param>
/// <param name="pool">The pool that hands out the turns.</param>
/// <param name="origin">The call, which is dropped from a queue if its caller leaves.</param>
/// <param name="flow">The flow that is charged.</param>
/// <param name="abort">Ends the call without waiting for it. The argument tells whether it may have run.</param>
internal sealed class Upload(
    RequestScheduler scheduler, ResourcePool pool, RequestOrigin origin, Flow flow, Action<bool> abort) : IDisposable
{
    /// <summary>The time between two checks of a turn.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A request keeps its turn if this much arrives between two checks.</summary>
    public const int MinProgress = 128 << 10;

    /// <summary>The number of checks that a request may fail when the member itself may be the cause.</summary>
    public const int MaxExcuses = 10;

    private readonly Lock _lock = new();
    private ResourcePool.Reservation? _turn;
    private ResourcePool.Reservation? _decoding;
    private Stage _stage;
    private long _expected;
    private long _arrived;
    private long _copies;
    private (long Own, long All) _checked;
    private int _excuses;
    private bool _isSlow;

    private enum Stage
    {
        Arriving,
        WaitingToDecode,
        Running,
        Over,
    }

    public Flow Flow => flow;

    /// <summary>The time that the request has spent in queues.</summary>
    public TimeSpan Waited => (_turn?.Waited ?? default) + (_decoding?.Waited ?? default);

    /// <summary>Whether the request has a turn. Outside of this class, the value may be outdated.</summary>
    public bool HasTurn { get; private set; }

    // Buffers grow by doubling.
    private long Held => _stage == Stage.Arriving ? (long)BitOperations.RoundUpToPowerOf2((ulong)_arrived) : _arrived;

    /// <summary>Waits for a turn. Call it once, and do not receive more of the request meanwhile.</summary>
    /// <param name="expected">The probable size of the request.</param>
    /// <param name="buffered">The bytes that the caller holds in addition to its connection's buffer.</param>
    /// <param name="cost">The size that decides the request's place in the queue, if not the expected one.</param>
    public async ValueTask<EtcdError> BeginAsync(long expected, int buffered = 0, long? cost = null)
    {
        // A proxy may hold the slow uploads of this connection behind this one, so a refusal must not wait.
        if (scheduler.SlowUploads.Refuses(flow))
        {
            return EtcdError.TooManyRequests;
        }

        ResourcePool.Reservation turn =
            await pool.ReserveAsync(origin, flow, expected, int.MaxValue, buffered: buffered, cost: cost);
        lock (_lock)
        {
            _expected = expected;
            _stage = turn.Error == EtcdError.None && scheduler.SlowUploads.Refuses(flow) ? Stage.Over : _stage;
            return Keep(ref _turn, turn);
        }
    }

    /// <summary>Sets the bytes that have arrived and are held. This may end the request.</summary>
    public void OnArrived(long bytes)
    {
        lock (_lock)
        {
            scheduler.SlowUploads.CountArrival(bytes - _arrived);
            (long before, _arrived) = (Held, bytes);
            if (!_isSlow || _stage == Stage.Over || Held == before)
            {
                return;
            }

            scheduler.SlowUploads.Charge(this, Held, _expected);
        }

        scheduler.SlowUploads.EndExcess();
    }

    /// <summary>Waits until the request, which has arrived, may run. A later call corrects the estimate.</summary>
    /// <param name="copies">The additional memory that decoding the request needs.</param>
    public async ValueTask<EtcdError> CompleteAsync(long copies)
    {
        lock (_lock)
        {
            if (_stage == Stage.Over)
            {
                return EtcdError.TooManyRequests;
            }

            // A request that lost its turn gets it back without waiting. Its memory is in use already, and only
            // running the request frees it.
            _turn!.Resize(_arrived);
            _decoding?.Resize(copies);
            _copies = copies;
            StartChecks();
            _stage = copies > 0 && _decoding is null ? Stage.WaitingToDecode : Stage.Running;
            if (_stage == Stage.Running)
            {
                return EtcdError.None;
            }
        }

        ResourcePool.Reservation decoding = await scheduler.Decoding.ReserveAsync(
            origin, flow, copies, writeSince: scheduler.Outage.TimeoutStartAfter(Waited));
        lock (_lock)
        {
            _stage = _stage == Stage.Over ? _stage : Stage.Running;
            return Keep(ref _decoding, decoding);
        }
    }

    /// <summary>Ends the request because memory is short, unless it is over.</summary>
    public void End()
    {
        lock (_lock)
        {
            if (_stage is not Stage.Over and var stage)
            {
                Dispose();
                abort(stage == Stage.Running);
            }
        }
    }

    /// <summary>Releases the memory. The call is not used afterward, so its object may serve another one.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _stage = Stage.Over;
            scheduler.Turns.Stop(this);
            _turn?.Dispose();
            _decoding?.Dispose();
            scheduler.SlowUploads.Charge(this, 0, 0);
        }
    }

    private EtcdError Keep(ref ResourcePool.Reservation? place, ResourcePool.Reservation granted)
    {
        place = granted;
        EtcdError error = _stage == Stage.Over ? EtcdError.TooManyRequests : granted.Error;
        if (error == EtcdError.None)
        {
            StartChecks();
        }
        else
        {
            Dispose();
        }

        return error;
    }

    private void StartChecks()
    {
        (_checked, _excuses) = ((_arrived, scheduler.SlowUploads.AllArrived), 0);
        HasTurn = true;
        scheduler.Turns.Start(this);
    }

    /// <summary>Ends the turn if the request is slow.</summary>
    public void Check()
    {
        lock (_lock)
        {
            if (!HasTurn || _stage is Stage.Over or Stage.WaitingToDecode || KeepsTurn())
            {
                return;
            }

            (HasTurn, _isSlow) = (false, true);
            scheduler.Turns.Stop(this);
            scheduler.SlowUploads.Charge(this, Held + _copies, _expected);
            _turn!.Resize(0);
            _decoding?.Resize(0);
        }

        scheduler.SlowUploads.EndExcess();
    }

    private bool KeepsTurn()
    {
        ((long own, long all), _checked) = (_checked, (_arrived, scheduler.SlowUploads.AllArrived));
        bool isRunning = _stage == Stage.Running;
        if (isRunning ? scheduler.Writes.Used >= WindowController.MinSize : _arrived - own >= MinProgress)
        {
            return true;
        }

        // On a member that is short of CPU time or bandwidth, all requests look slow. Admitting more of them would
        // make each slower still, until they had to be ended for lack of memory.
        bool mayBeOverloaded = isRunning || _checked.All - all >= MinProgress;
        return mayBeOverloaded && scheduler.SlowUploads.IsCrowded && _excuses++ < MaxExcuses;
    }
}
