namespace Netcd.Core.Scheduling;

/// <summary>
/// Runs long computations on a few threads, so that the others stay free for small calls. The code that follows
/// <see cref="FairGate.WaitAsync"/>, up to its next wait, is one slice, and its flow is charged the time that it took.
/// </summary>
/// <param name="context">The settings of the gate.</param>
/// <param name="threads">The number of slices that run at the same time.</param>
internal sealed class HeavyWork(GateContext context, int threads) : FairGate(context)
{
    private const int SpareThreads = 2;

    private static readonly TimeSpan LongSlice = TimeSpan.FromMilliseconds(5);

    private long _lastStart;

    protected override bool HasRoom => true;

    protected override int MaxWorkers => Context.IsFair ? threads : int.MaxValue;

    /// <remarks>A sort cannot be interrupted, and another flow should not have to wait for its end.</remarks>
    protected override bool HasSpareWorker(int workers) =>
        workers < threads + SpareThreads && Context.Clock.GetElapsedTime(Volatile.Read(ref _lastStart)) > LongSlice;

    protected override void Run(Waiter waiter)
    {
        Flow flow = waiter.Flow;
        long start = Context.Clock.GetTimestamp();
        Volatile.Write(ref _lastStart, start);
        base.Run(waiter);
        TimeSpan took = Context.Clock.GetElapsedTime(start);
        Charge(flow, took.Ticks);
        Context.Totals.Add(flow, new FlowCost { Worked = took });
    }
}
