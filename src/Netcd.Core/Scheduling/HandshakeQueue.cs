using Netcd.Protocol.Errors;

namespace Netcd.Core.Scheduling;

/// <summary>Orders the steps of the TLS handshakes that come from one address. Thread-safe.</summary>
/// <remarks>
/// All handshakes of an address are one flow of <see cref="HeavyWork"/>, so reconnecting does not buy a larger share.
/// Each step adds one turn to that flow, but any step of the address may get that turn. Handshakes that have begun go
/// first. In a storm, the others are taken from both ends, so a client that arrives after a burst does not wait for
/// all of it, and the oldest handshakes still advance.
/// </remarks>
internal sealed class HandshakeQueue(FairGate work, TimeProvider clock, bool isFair)
{
    private const int Round = 4;

    /// <summary>An address has a storm once one of its handshakes has waited this long.</summary>
    private static readonly TimeSpan StormWait = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Line> _lines = new(StringComparer.Ordinal);

    /// <summary>Completes on the thread that computes a step, or with an error if too many steps are waiting.</summary>
    /// <param name="address">The IP address of the client.</param>
    /// <param name="isFirst">Whether the step begins a handshake.</param>
    public Task<EtcdError> WaitAsync(string address, bool isFirst)
    {
        var step = new Step(clock.GetTimestamp());
        lock (_lock)
        {
            Line line = _lines.GetValueOrDefault(address) ?? (_lines[address] = new Line());
            (isFirst && isFair ? line.New : line.InOrder).Add(step);
        }

        work.Enqueue(new Turn(this) { Flow = new Flow(address, "", ""), Cost = 1 });
        return step.Task;
    }

    // Once the oldest handshakes have waited long, they get most turns of a round again, so that they do not time out.
    private static int TurnsOfNewest(TimeSpan wait) => wait < StormWait ? 0 : wait < LongWait ? Round - 1 : 1;

    private TimeSpan WaitOf(Line line) => clock.GetElapsedTime(line.New.First.QueuedAt);

    private Step Take(string address, bool isRefused)
    {
        lock (_lock)
        {
            Line line = _lines[address];
            if (line.New.Count + line.InOrder.Count == 1)
            {
                _lines.Remove(address);
            }

            return isRefused ? (line.New.Count > 0 ? line.New : line.InOrder).TakeLast()
                : line.InOrder.Count > 0 ? line.InOrder.TakeFirst()
                : ++line.Turns % Round < TurnsOfNewest(WaitOf(line)) ? line.New.TakeLast()
                : line.New.TakeFirst();
        }
    }

    private sealed class Step(long queuedAt) : TaskCompletionSource<EtcdError>
    {
        public long QueuedAt => queuedAt;
    }

    private sealed class Line
    {
        public Deque<Step> New { get; } = new();

        /// <summary>The later steps of handshakes, or all steps if fair scheduling is off.</summary>
        public Deque<Step> InOrder { get; } = new();

        public long Turns { get; set; }
    }

    private sealed class Turn(HandshakeQueue queue) : Waiter
    {
        public override void Resume(EtcdError result) =>
            queue.Take(Flow.Client, isRefused: result != EtcdError.None).SetResult(result);
    }
}
