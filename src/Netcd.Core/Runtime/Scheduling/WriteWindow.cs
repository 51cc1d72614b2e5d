namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// Bounds the writes that are proposed but not yet applied. The log is strictly ordered, so a queue can only be fair
/// before it. Thread-safe.
/// </summary>
/// <remarks>
/// A proposal that is exempt from the queue takes no room either, because a flood of those would otherwise keep the
/// window closed. This class measures the rounds from which <see cref="WindowController"/> chooses the size.
/// </remarks>
/// <param name="context">The settings of the gate.</param>
/// <param name="maxSize">Returns the largest size that the memory allows.</param>
/// <param name="voters">Returns the number of voters, which share the capacity for writes.</param>
internal sealed class WriteWindow(GateContext context, Func<long> maxSize, Func<int> voters) : FairGate(context)
{
    /// <summary>A write counts at least this much, because small writes take time too.</summary>
    public const int EntryCost = 2000;

    // Writes end in batches, so a round must span several of them for its throughput to mean anything.
    private const int LatenciesPerRound = 4;

    private static readonly TimeSpan MinRound = TimeSpan.FromMilliseconds(100);

    // When writes take this long, a quick correction matters more than a precise one.
    private static readonly TimeSpan LongRound = TimeSpan.FromSeconds(1);

    private long _size = context.IsFair ? Math.Min(WindowController.UsualSize, maxSize()) : maxSize();
    private long _used;
    private long _exempt;

    // Only the apply loop uses the fields below.
    private long _resizedAt = context.Clock.GetTimestamp();
    private WindowRound _previous;
    private Tally _round;

    /// <summary>The cost of the proposals in flight, including the exempt ones.</summary>
    public long Used => Volatile.Read(ref _used) + Volatile.Read(ref _exempt);

    /// <summary>The cost at which further writes wait.</summary>
    public long Size => Volatile.Read(ref _size);

    protected override bool HasRoom => Volatile.Read(ref _used) < Size;

    /// <summary>Returns the cost of a write of some size.</summary>
    public static int CostOf(int bytes) => Math.Max(EntryCost, bytes);

    /// <summary>Counts a proposal until <see cref="Leave"/>.</summary>
    public void Enter(int cost, bool isExempt = false) => Interlocked.Add(ref isExempt ? ref _exempt : ref _used, cost);

    public void Leave(int cost, bool isExempt = false)
    {
        Enter(-cost, isExempt);
        Wake();
    }

    /// <summary>Shrinks a grown window, because writes that time out are not measured and so could not.</summary>
    public void OnTimedOut() =>
        Volatile.Write(ref _size, Context.IsFair ? Math.Min(Size, WindowController.UsualSize) : Size);

    /// <summary>Measures a write of another member, or an exempt one. Apply loop.</summary>
    public void OnOtherApplied(int cost) => _round.Cost += cost;

    /// <summary>Measures a write of this member, before it leaves the window. Apply loop.</summary>
    public void OnApplied(int cost, long proposedAt)
    {
        if (proposedAt < _resizedAt || !Context.IsFair)
        {
            // This write shows the effect of the previous size.
            return;
        }

        long now = Context.Clock.GetTimestamp();
        if (_round.Writes == 0)
        {
            _round = new Tally { Since = now };
        }

        _round.Writes++;
        _round.Cost += cost;
        _round.OwnCost += cost;
        _round.Latencies += now - proposedAt;
        _round.WasFull |= Waiting > 0;
        TimeSpan length = Context.Clock.GetElapsedTime(_round.Since, now);
        long latencies = length >= LongRound ? 1 : LatenciesPerRound;
        if (length >= MinRound && (now - _round.Since) * _round.Writes >= latencies * _round.Latencies)
        {
            TimeSpan latency = Context.Clock.GetElapsedTime(0, _round.Latencies / _round.Writes);
            double share = (double)_round.OwnCost * voters() / _round.Cost;
            var last = new WindowRound(Size, _round.Cost / length.TotalSeconds, latency, _round.WasFull, share);
            Volatile.Write(ref _size, WindowController.Next(_previous, last, maxSize()));
            (_previous, _round, _resizedAt) = (last, default, now);
        }
    }

    private struct Tally
    {
        public long Since;
        public long Writes;
        public long Cost;
        public long OwnCost;
        public long Latencies;
        public bool WasFull;
    }
}
