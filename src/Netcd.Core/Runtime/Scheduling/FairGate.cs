using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// Holds requests back while a resource is exhausted, and resumes them in a fair order. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// A worker resumes one request at a time and runs it until its next wait. A request has therefore taken its part of
/// the resource before the worker checks <see cref="HasRoom"/> again.
/// </para>
/// <para>
/// Invariants: every waiting request is resumed exactly once, and never under the lock. While requests wait and there
/// is room, a worker runs, so a subclass must call <see cref="Wake"/> after it has made room. The waiting requests
/// hold a bounded amount of memory, and only the heaviest client is refused to keep that bound.
/// </para>
/// </remarks>
internal abstract class FairGate
{
    private readonly GateContext _context;
    private readonly Lock _lock = new();
    private readonly FairQueue<Ticket> _queue = new();
    private int _waiting;
    private int _workers;

    // No request has waited since before this timestamp, which spares most calls of Expire a scan of the queue.
    private long _oldest = long.MaxValue;

    protected FairGate(GateContext context)
    {
        _context = context;
        context.Memory.Register(this);
    }

    /// <summary>The number of waiting requests.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>Whether a request may proceed without waiting.</summary>
    public bool IsOpen => Waiting == 0 && HasRoom;

    protected GateContext Context => _context;

    protected abstract bool HasRoom { get; }

    protected virtual int MaxWorkers => 1;

    /// <summary>Whether a flow's only request may start a worker beyond <see cref="MaxWorkers"/>.</summary>
    protected virtual bool HasSpareWorker(int workers) => false;

    /// <summary>Queues a request. Await the result exactly once.</summary>
    /// <param name="origin">The call, which is dropped if its caller leaves.</param>
    /// <param name="flow">The flow that the request belongs to.</param>
    /// <param name="cost">The part of the resource that it needs.</param>
    /// <param name="requestBytes">The size of the request, which stays in memory meanwhile.</param>
    public Ticket WaitAsync(in RequestOrigin origin, in Flow flow, long cost = 1, int requestBytes = 0) =>
        new(this) { Origin = origin, Flow = flow, Cost = cost, RequestBytes = requestBytes };

    /// <summary>Resumes waiting requests. Call it after an interlocked operation that may have made room.</summary>
    protected void Wake()
    {
        if (Waiting > 0 && HasRoom)
        {
            StartWorker(isNewFlow: false);
        }
    }

    /// <summary>Resumes an admitted request.</summary>
    protected virtual void Run(Ticket waiter) => waiter.Resume(EtcdError.None);

    protected void Charge(in Flow flow, long cost)
    {
        lock (_lock)
        {
            _queue.Charge(_context.QueueOf(flow), cost);
        }
    }

    /// <summary>Queues a request. It may be resumed before this method returns.</summary>
    public void Enqueue(Ticket waiter)
    {
        waiter.QueuedAt = _context.Clock.GetTimestamp();
        Flow flow = _context.QueueOf(waiter.Flow);
        bool isNewFlow;
        lock (_lock)
        {
            isNewFlow = _queue.Enqueue(flow, waiter, waiter.Cost, waiter.HasBegun) == 1;
            _context.Memory.Add(this, flow.Client, waiter.Bytes);
            _oldest = Math.Min(_oldest, waiter.WriteSince ?? waiter.QueuedAt);

            // The fence pairs with the one before Wake, so that one side always sees the other.
            Interlocked.Exchange(ref _waiting, _queue.Count);
        }

        StartWorker(isNewFlow);
        _context.Memory.RefuseExcess(flow.Client);
    }

    /// <summary>Refuses the newest request of a client's longest flow, and returns false if it has none.</summary>
    public bool TryRefuse(string client)
    {
        Ticket refused;
        lock (_lock)
        {
            if (_queue.CountOf(client) == 0)
            {
                return false;
            }

            refused = _queue.DropFromLongest(client);
            ReleaseMemory(refused);
            Volatile.Write(ref _waiting, _queue.Count);
        }

        _context.OnRefused(refused.Flow);
        refused.Resume(EtcdError.TooManyRequests);
        return true;
    }

    /// <summary>Ends the requests that have waited for longer than a limit with a timeout.</summary>
    /// <param name="limit">The longest wait.</param>
    /// <param name="onlyWrites">Whether the requests without a <see cref="Ticket.WriteSince"/> keep waiting.</param>
    public void Expire(TimeSpan limit, bool onlyWrites)
    {
        if (Waiting == 0)
        {
            return;
        }

        long cutoff = _context.Clock.GetTimestamp() - (long)(limit.TotalSeconds * _context.Clock.TimestampFrequency);
        List<Ticket> expired;
        lock (_lock)
        {
            if (_oldest >= cutoff)
            {
                return;
            }

            _oldest = long.MaxValue;
            expired = _queue.RemoveAll(waiter =>
            {
                long since = waiter.WriteSince ?? (onlyWrites ? long.MaxValue : waiter.QueuedAt);
                _oldest = since < cutoff ? _oldest : Math.Min(_oldest, since);
                return since < cutoff;
            });
            expired.ForEach(ReleaseMemory);
            Volatile.Write(ref _waiting, _queue.Count);
        }

        // The requests must not continue on the caller's loop.
        _context.Tasks.RunWorker("queue timeout", () => expired.ForEach(TimeOut));
    }

    private void TimeOut(Ticket waiter)
    {
        _context.OnWaited(waiter);
        waiter.Resume(EtcdError.Timeout);
    }

    private void ReleaseMemory(Ticket waiter) =>
        _context.Memory.Add(this, _context.QueueOf(waiter.Flow).Client, -waiter.Bytes);

    private void StartWorker(bool isNewFlow)
    {
        lock (_lock)
        {
            if (_queue.Count == 0 || !HasRoom || (_workers >= MaxWorkers && !(isNewFlow && HasSpareWorker(_workers))))
            {
                return;
            }

            _workers++;
        }

        _context.Tasks.RunWorker("queue worker", Work);
    }

    private void Work()
    {
        for (bool isFirst = true; TryTake(isFirst) is { } waiter; isFirst = false)
        {
            _context.OnWaited(waiter);
            if (waiter.Origin.IsGone)
            {
                waiter.Resume(EtcdError.RequestCanceled);
            }
            else
            {
                Run(waiter);
            }
        }
    }

    private Ticket? TryTake(bool isFirst)
    {
        lock (_lock)
        {
            if (_queue.Count == 0 || !HasRoom || (!isFirst && _workers > MaxWorkers))
            {
                _workers--;
                return null;
            }

            Ticket waiter = _queue.Dequeue();
            ReleaseMemory(waiter);
            Volatile.Write(ref _waiting, _queue.Count);
            return waiter;
        }
    }
}
