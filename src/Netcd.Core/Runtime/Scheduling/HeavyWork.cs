using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// Runs long computations on a few threads, so that the others stay free for small calls. The code that follows
/// <see cref="FairGate.WaitAsync"/>, up to its next wait, is one slice, and its flow is charged the time that it took.
/// </summary>
/// <param name="context">The settings of the gate.</param>
/// <param name="threads">The number of slices that run at the same time.</param>
internal sealed class HeavyWork(GateContext context, int threads) : FairGate(context)
{
    private const int SpareThreads = 2;

    // Simulated time stands still during a computation, so the steps are counted too.
    private const int MaxStepsPerSlice = 256;

    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongSlice = TimeSpan.FromMilliseconds(5);

    private long _lastStart;

    protected override bool HasRoom => true;

    protected override int MaxWorkers => Context.IsFair ? threads : int.MaxValue;

    /// <summary>
    /// Runs the steps of an admitted request, and lets other flows take turns with it. The request stays ahead of the
    /// others of its own flow, because taking turns with those would only make all of them end late.
    /// </summary>
    /// <param name="origin">The call, whose remaining steps are dropped if its caller leaves.</param>
    /// <param name="flow">The flow that is charged.</param>
    /// <param name="step">Does a short piece of the work, and returns false after the last one.</param>
    /// <returns>An error if the work was not finished.</returns>
    public async ValueTask<EtcdError> RunInSlicesAsync(RequestOrigin origin, Flow flow, Func<bool> step)
    {
        EtcdError error = EtcdError.None;
        while (error == EtcdError.None && !TryFinish(step))
        {
            error = await new Ticket(this) { Origin = origin, Flow = flow, Cost = 1, HasBegun = true };
        }

        return error;
    }

    /// <summary>
    /// Queues a step of a TLS handshake. An address is one flow, so reconnecting does not buy a larger share, and its
    /// handshakes that have begun go first.
    /// </summary>
    public Ticket WaitForHandshakeAsync(string address, bool isFirstStep) =>
        new(this) { Flow = new Flow(address, "", ""), Cost = 1, HasBegun = !isFirstStep };

    /// <remarks>A step that reads from the disk can take long, and another flow should not wait for its end.</remarks>
    protected override bool HasSpareWorker(int workers) =>
        workers < threads + SpareThreads && Context.Clock.GetElapsedTime(Volatile.Read(ref _lastStart)) > LongSlice;

    protected override void Run(Ticket waiter)
    {
        long start = Context.Clock.GetTimestamp();
        Volatile.Write(ref _lastStart, start);
        base.Run(waiter);
        TimeSpan took = Context.Clock.GetElapsedTime(start);
        Charge(waiter.Flow, took.Ticks);
        Context.Totals.Add(waiter.Flow, new FlowCost { Worked = took });
    }

    private bool TryFinish(Func<bool> step)
    {
        long start = Context.Clock.GetTimestamp();
        for (int steps = 1; step(); steps++)
        {
            if (steps == MaxStepsPerSlice || Context.Clock.GetElapsedTime(start) >= Slice)
            {
                return false;
            }
        }

        return true;
    }
}
