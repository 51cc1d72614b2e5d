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
    private const int FloodDivisor = 4;
    private const int IdleWritesPerFloodWrite = 4;
    private const int FastWritesPerSlowWrite = 10;
    private const int LargeCost = 100_000;
    private const int OvertakingCost = 32 * EntryCost;

    /// <summary>Timers are too coarse for shorter pauses, and writes that are so fast delay nobody.</summary>
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(4);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(20);

    /// <summary>A delay this short hardly matters to other clients, so it is not worth any throughput.</summary>
    private static readonly TimeSpan MinFloodLatency = TimeSpan.FromMilliseconds(12);

    private readonly long[] _recentTicks = [.. Enumerable.Repeat(long.MaxValue, Samples)];
    private readonly FloodDetector _floods = new(context.Clock);
    private volatile bool _isSmall;
    private uint _samples;
    private long _size = context.IsFair ? Math.Min(MinBytes, maxBytes) : maxBytes;
    private long _smallSize = Math.Min(MinBytes / FloodDivisor, maxBytes);
    private long _floodTicks = MinFloodLatency.Ticks;
    private long _cut;
    private long _used;
    private long _usedByLarge;

    /// <summary>The cost of the proposals in flight.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>Whether the window is reduced to protect clients that write little.</summary>
    public bool IsSmall => _isSmall;

    protected override bool HasRoom => Used < (_isSmall ? SmallSize : Volatile.Read(ref _size));

    private long SmallSize
    {
        get
        {
            long size = Volatile.Read(ref _smallSize);
            return size - Math.Min(Volatile.Read(ref _cut), MaxCutOf(size));
        }
    }

    /// <summary>Returns the cost of a write of some size.</summary>
    public static int CostOf(int bytes) => Math.Max(EntryCost, bytes);

    /// <summary>Counts a proposal until <see cref="Leave"/>.</summary>
    /// <returns>True if no other proposal is in flight.</returns>
    public bool Enter(int cost) => Count(cost) == cost;

    public void Leave(int cost)
    {
        Count(-cost);
        Wake();
    }

    /// <summary>
    /// Stops counting a proposal that has its result. In a flood, a large one keeps its place for half of its duration
    /// again, because its value is written to the database afterward, and the WAL would wait behind that backlog.
    /// </summary>
    public void OnEnded(int cost, long startedAt)
    {
        TimeSpan took = _isSmall && Waiting > 0 ? Context.Clock.GetElapsedTime(startedAt) : TimeSpan.Zero;
        if (took > TimeSpan.Zero)
        {
            Trim(cost, isSlow: cost < LargeCost && took.Ticks > Volatile.Read(ref _floodTicks));
        }

        TimeSpan pause = cost >= LargeCost ? took / 2 : TimeSpan.Zero;
        if (pause < MinPause)
        {
            Leave(cost);
        }
        else
        {
            _ = LeaveLaterAsync(cost, pause < MaxPause ? pause : MaxPause);
        }
    }

    /// <summary>
    /// Returns whether a write may skip the queue. A few small writes may do so while large ones fill the reduced
    /// window, so that they do not wait for the pauses of <see cref="OnEnded"/>.
    /// </summary>
    public bool TryOvertake(string client, long cost)
    {
        (long used, long large) = (Used, Volatile.Read(ref _usedByLarge));
        if (!_isSmall || large == 0 || Math.Max(0, used - large) + cost > OvertakingCost || used >= maxBytes)
        {
            return false;
        }

        _floods.OnOvertaken(client, cost);
        return true;
    }

    /// <summary>Notes that a write of another member was applied.</summary>
    public void OnRemoteWrite(int cost)
    {
        if (Waiting > 0)
        {
            _floods.OnRemoteWrite(cost);
        }
        else if (Context.IsFair)
        {
            // A flood would fill the whole window before it is recognized. The first queued write decides again.
            _isSmall = _floods.OnRemoteWriteWithoutQueue(cost >= LargeCost) && (_isSmall || Used == 0);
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
            var fastest = new TimeSpan(_recentTicks.Min());
            long wanted = Math.Max(MinBytes, (long)(fastest.TotalSeconds * BytesPerSecond));
            Volatile.Write(ref _floodTicks, Math.Max(MinFloodLatency.Ticks, IdleWritesPerFloodWrite * fastest.Ticks));
            Volatile.Write(ref _size, Math.Min(Math.Min(wanted, 2 * _size), maxBytes));
            Volatile.Write(ref _smallSize, Math.Min(wanted / FloodDivisor, _size));
        }
    }

    protected override void Run(Waiter waiter)
    {
        _isSmall = Context.IsFair && _floods.OnAdmitted(waiter.Flow.Client, waiter.Cost);
        base.Run(waiter);
    }

    /// <summary>A quarter always remains, because a smaller window does not help if the disk is erratic.</summary>
    private static long MaxCutOf(long size) => size - (size / FloodDivisor);

    /// <summary>
    /// Reduces the small window while a flood's small writes are slow. They then wait for a processor and not for the
    /// disk or the network, so fewer writes in flight lower the latency more than the throughput.
    /// </summary>
    /// <remarks>
    /// A few slow writes outweigh many fast ones, because other clients notice the longest delays and not the median.
    /// </remarks>
    private void Trim(int cost, bool isSlow)
    {
        long change = isSlow ? cost : -cost / FastWritesPerSlowWrite;
        long maxCut = MaxCutOf(Volatile.Read(ref _smallSize));
        Volatile.Write(ref _cut, Math.Clamp(Volatile.Read(ref _cut) + change, 0, maxCut));
    }

    private long Count(int change)
    {
        if (Math.Abs(change) >= LargeCost)
        {
            Interlocked.Add(ref _usedByLarge, change);
        }

        return Interlocked.Add(ref _used, change);
    }

    private async Task LeaveLaterAsync(int cost, TimeSpan pause)
    {
        try
        {
            await Task.Delay(pause, Context.Clock);
            Leave(cost);
        }
        catch (Exception e)
        {
            Context.OnFault(e);
        }
    }
}
