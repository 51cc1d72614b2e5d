using Netcd.Primitives;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Scheduling;

/// <summary>
/// Hands out a limited resource, such as bytes of memory, which a request reserves before it uses it. Thread-safe.
/// </summary>
/// <remarks>
/// A reservation is granted while anything is free, so the capacity can be exceeded by one request, and no request is
/// too large to ever run. Slow clients can hold reservations for long. The part beyond
/// <see cref="SharedCapacity"/> is therefore kept for flows that neither hold nor wait for anything.
/// </remarks>
internal sealed class ResourcePool(GateContext context, long capacity) : FairGate(context)
{
    private readonly Lock _lock = new();
    private readonly long _capacity = capacity;

    // The number of reservations that each flow holds or waits for.
    private readonly Dictionary<Flow, int> _flows = [];
    private long _used;
    private long _allowance = capacity;

    /// <summary>The amount that is reserved.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>The capacity without the part that is kept for flows that hold nothing.</summary>
    public long SharedCapacity { get; init; } = capacity - (capacity / 4);

    /// <summary>
    /// Returns the positive amount that a burst may reserve at first, or is null for no such limit. Each release raises
    /// the amount by its size, as in TCP's slow start, until the pool is idle again.
    /// </summary>
    public Func<long>? FirstAllowance { get; init; }

    protected override bool HasRoom => Used < Math.Min(SharedCapacity, Volatile.Read(ref _allowance));

    /// <summary>Waits for a reservation. The caller must check its error, and dispose it in any case.</summary>
    public async ValueTask<Reservation> ReserveAsync(
        RequestOrigin origin, Flow flow, long amount, int requestBytes = 0, long? writeSince = null)
    {
        lock (_lock)
        {
            if (_flows.Count == 0 && FirstAllowance is not null)
            {
                Volatile.Write(ref _allowance, FirstAllowance());
            }

            int others = _flows.GetValueOrDefault(flow);
            _flows[flow] = others + 1;
            if (IsOpen || (others == 0 && !HasRoom && Used + amount <= _capacity))
            {
                Interlocked.Add(ref _used, amount);
                return new Reservation(this, flow, amount, EtcdError.None);
            }
        }

        Ticket ticket = WaitAsync(origin, flow, amount, requestBytes);
        ticket.WriteSince = writeSince;
        EtcdError error = await ticket;
        amount = error == EtcdError.None ? amount : 0;
        Interlocked.Add(ref _used, amount);
        return new Reservation(this, flow, amount, error);
    }

    private void Release(in Flow flow, long amount)
    {
        lock (_lock)
        {
            Volatile.Write(ref _allowance, Math.Min(_allowance + amount, _capacity));
            if (--_flows[flow] == 0)
            {
                _flows.Remove(flow);
            }
        }

        Invariant.That(Interlocked.Add(ref _used, -amount) >= 0, "more was released than was reserved");
        Wake();
    }

    /// <summary>A part of the resource, which is held until it is disposed.</summary>
    internal sealed class Reservation(ResourcePool pool, Flow flow, long amount, EtcdError error) : IDisposable
    {
        private int _isDisposed;

        /// <summary>The reason why nothing was reserved, or <see cref="EtcdError.None"/>.</summary>
        public EtcdError Error => error;

        /// <summary>The member's clock.</summary>
        public TimeProvider Clock => pool.Context.Clock;

        /// <summary>Whether other requests wait for the resource.</summary>
        public bool IsContended => pool.Waiting > 0;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            {
                pool.Release(flow, amount);
            }
        }
    }
}
