namespace Netcd.Core.Scheduling;

/// <summary>
/// Bounds the writes that are proposed but not yet applied. The log is strictly ordered, so a queue can only be fair
/// before it. Thread-safe.
/// </summary>
/// <remarks>
/// Every proposal counts, but only the writes of clients wait. The window grows with the time that a write takes on an
/// idle member, so that slow disks and distant members do not limit the throughput of a client that is alone. It
/// shrinks while a flood delays other clients, because each of their writes waits for a whole window.
/// </remarks>
/// <param name="context">The settings of the gate.</param>
/// <param name="maxBytes">The largest window.</param>
internal sealed class WriteWindow(GateContext context, long maxBytes) : FairGate(context)
{
    /// <summary>A write counts at least this much, because small writes take time too.</summary>
    public const int EntryCost = 2000;

    private const long MinBytes = 3_000_000;
    private const double BytesPerSecond = 600e6;
    private const int Samples = 8;
    private const int FloodDivisor = 5;

    private readonly long[] _recentTicks = [.. Enumerable.Repeat(long.MaxValue, Samples)];
    private readonly FloodDetector _floods = new(context.Clock);
    private volatile bool _isSmall;
    private uint _samples;
    private long _size = context.IsFair ? Math.Min(MinBytes, maxBytes) : maxBytes;
    private long _smallSize = Math.Min(MinBytes / FloodDivisor, maxBytes);
    private long _used;

    /// <summary>The cost of the proposals in flight.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>Whether the window is reduced to protect clients that write little.</summary>
    public bool IsSmall => _isSmall;

    protected override bool HasRoom => Used < Volatile.Read(ref _isSmall ? ref _smallSize : ref _size);

    /// <summary>Returns the cost of a write of some size.</summary>
    public static int CostOf(int bytes) => Math.Max(EntryCost, bytes);

    /// <summary>Counts a proposal until <see cref="Leave"/>.</summary>
    /// <returns>True if no other proposal is in flight.</returns>
    public bool Enter(int cost) => Interlocked.Add(ref _used, cost) == cost;

    public void Leave(int cost)
    {
        Interlocked.Add(ref _used, -cost);
        Wake();
    }

    /// <summary>Notes that a write of another member was applied.</summary>
    public void OnRemoteWrite()
    {
        if (Waiting > 0)
        {
            _floods.OnRemoteWrite();
        }
        else if (Context.IsFair)
        {
            // A flood would fill the whole window before it is recognized. The first queued write decides again.
            _isSmall = _floods.OnRemoteWriteWithoutQueue() && (_isSmall || Used == 0);
        }
    }

    /// <summary>Adapts the window to the duration of a write that did not queue behind others.</summary>
    public void OnIdleWrite(TimeSpan took)
    {
        // In a flood, the small window often drains although the member is far from idle.
        if (Context.IsFair && !(_isSmall && Waiting > 0))
        {
            // A write can also be slow because it is large or unlucky, so the fastest recent one counts.
            _recentTicks[Interlocked.Increment(ref _samples) % Samples] = took.Ticks;
            long wanted = Math.Max(MinBytes, (long)(new TimeSpan(_recentTicks.Min()).TotalSeconds * BytesPerSecond));
            Volatile.Write(ref _size, Math.Min(Math.Min(wanted, 2 * _size), maxBytes));
            Volatile.Write(ref _smallSize, Math.Min(wanted / FloodDivisor, _size));
        }
    }

    protected override void Run(Waiter waiter)
    {
        _isSmall = Context.IsFair && _floods.OnAdmitted(waiter.Flow.Client, waiter.Cost);
        base.Run(waiter);
    }
}
