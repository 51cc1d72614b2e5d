using Netcd.Primitives;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// Hands out a limited resource, such as bytes of memory, which a request reserves before it uses it. Thread-safe.
/// </summary>
/// <remarks>
/// A reservation is granted while anything is free, so the capacity can be exceeded by one request, and no request is
/// too large to ever run. A part is kept for flows that neither hold nor wait for anything, so that they do not wait
/// for a greedy flow.
/// </remarks>
/// <param name="context">The settings of the gate.</param>
/// <param name="capacity">Returns the amount of the resource.</param>
internal sealed class ResourcePool(GateContext context, Func<long> capacity) : FairGate(context)
{
    private readonly Lock _lock = new();

    // The number of reservations that each flow holds or waits for.
    private readonly Dictionary<Flow, int> _flows = [];
    private long _used;
    private long _spareUsed;

    /// <summary>The amount that is reserved.</summary>
    public long Used => Volatile.Read(ref _used);

    public long Capacity => capacity();

    /// <summary>Whether a quarter of the capacity is kept for flows that hold nothing.</summary>
    public bool HasSpare { get; init; } = true;

    protected override bool HasRoom => Used < Capacity - SpareSize;

    private long SpareSize => HasSpare ? Capacity / 4 : 0;

    /// <summary>Waits for a reservation. The caller must check its error, and dispose it in any case.</summary>
    /// <remarks>The optional arguments are those of a <see cref="Ticket"/>. Its cost defaults to the amount.</remarks>
    public async ValueTask<Reservation> ReserveAsync(
        RequestOrigin origin, Flow flow, long amount, int requestBytes = 0, long? writeSince = null, int buffered = 0,
        long? cost = null)
    {
        lock (_lock)
        {
            int others = _flows.GetValueOrDefault(flow);
            _flows[flow] = others + 1;

            // The spare part has its own count, because the last ordinary reservation may have exceeded the rest.
            bool isSpare = others == 0 && !HasRoom && Volatile.Read(ref _spareUsed) + amount <= SpareSize;
            if (isSpare || IsOpen)
            {
                Interlocked.Add(ref _spareUsed, isSpare ? amount : 0);
                Interlocked.Add(ref _used, amount);
                return new Reservation(this, flow, amount, EtcdError.None) { IsSpare = isSpare };
            }
        }

        Ticket ticket = WaitAsync(origin, flow, cost ?? amount, requestBytes);
        (ticket.WriteSince, ticket.Buffered) = (writeSince, buffered);
        EtcdError error = await ticket;
        amount = error == EtcdError.None ? amount : 0;
        Interlocked.Add(ref _used, amount);
        if (amount > cost)
        {
            // A low cost moves a request ahead, but must not buy its flow a larger share.
            Charge(flow, amount - ticket.Cost);
        }

        return new Reservation(this, flow, amount, error) { Waited = Context.Clock.GetElapsedTime(ticket.QueuedAt) };
    }

    private void Add(long amount, bool isSpare)
    {
        Interlocked.Add(ref _spareUsed, isSpare ? amount : 0);
        Invariant.That(Interlocked.Add(ref _used, amount) >= 0, "more was released than was reserved");
        Wake();
    }

    private void Release(in Flow flow, long amount, bool isSpare)
    {
        lock (_lock)
        {
            if (--_flows[flow] == 0)
            {
                _flows.Remove(flow);
            }
        }

        Add(-amount, isSpare);
    }

    /// <summary>A part of the resource, which is held until it is disposed.</summary>
    internal sealed class Reservation(ResourcePool pool, Flow flow, long amount, EtcdError error) : IDisposable
    {
        private int _isDisposed;

        /// <summary>The reason why nothing was reserved, or <see cref="EtcdError.None"/>.</summary>
        public EtcdError Error => error;

        /// <summary>The time that the request spent in the queue.</summary>
        public TimeSpan Waited { get; init; }

        /// <summary>Whether the reservation was taken from the spare part.</summary>
        public bool IsSpare { get; init; }

        /// <summary>Whether other requests wait for the resource.</summary>
        public bool IsContended => pool.Waiting > 0;

        /// <summary>Replaces an estimate with the real amount. It must not overlap or follow the disposal.</summary>
        public void Resize(long real)
        {
            Invariant.That(_isDisposed == 0, "a released reservation is resized");
            pool.Add(real - amount, IsSpare);
            amount = real;
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            {
                pool.Release(flow, amount, IsSpare);
            }
        }
    }
}
