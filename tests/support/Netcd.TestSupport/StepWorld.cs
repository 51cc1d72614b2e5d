using Netcd.Core.Runtime.World;
using Netcd.Storage.Disk;

namespace Netcd.TestSupport;

/// <summary>A world whose clock and loops move only when the test says so.</summary>
internal sealed class StepWorld : IWorld
{
    private readonly List<StepLoop> _loops = [];

    public ManualTimeProvider ManualClock { get; } = new();

    public TimeProvider Clock => ManualClock;

    public IDisk Disk
    {
        get => field ?? throw new NotSupportedException("this world has no disk");
        init;
    }

    public Random Random { get; init; } = new(1);

    /// <inheritdoc/>
    public long AvailableMemory { get; set; } = long.MaxValue;

    /// <inheritdoc/>
    public int ProcessorCount { get; init; } = 1;

    /// <summary>The sum of what <see cref="OnMemoryReleased"/> was told.</summary>
    public long ReleasedBytes { get; private set; }

    /// <inheritdoc/>
    public void OnMemoryReleased(long bytes) => ReleasedBytes += bytes;

    public void FillSecret(Span<byte> buffer) => Random.NextBytes(buffer);

    public ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never)
    {
        var loop = new StepLoop(turn);
        _loops.Add(loop);
        return loop;
    }

    public TimeProvider ExpiryClock => Clock;

    public TimeProvider TickClock => Clock;

    public void Deliver(ICompletion completion) => completion.Deliver(onThisThread: false);

    public bool Buggify(BuggifyPoint point) => false;

    public void PauseBackground(TimeSpan time)
    {
    }

    public TimeProvider ForPolling(TimeProvider clock) => clock;

    public bool Block(Task task, TimeSpan limit) => task.Wait(limit);

    public void RunInBackground(string name, Action work) => work();

    /// <summary>Runs one turn of each loop that was woken; false when none was.</summary>
    public bool Step()
    {
        bool any = false;
        foreach (StepLoop loop in _loops)
        {
            any |= loop.Run();
        }

        return any;
    }

    /// <summary>Runs turns until no loop is awake.</summary>
    public void Settle()
    {
        const int limit = 1_000_000;
        int turns = 0;
        while (Step())
        {
            if (++turns == limit)
            {
                throw new InvalidOperationException("a loop wakes itself for ever");
            }
        }
    }

    private sealed class StepLoop(Action turn) : ILoop
    {
        private bool _isAwake;
        private bool _isStopped;

        public void Wake() => _isAwake = true;

        public void Stop() => _isStopped = true;

        public bool Run()
        {
            if (!_isAwake || _isStopped)
            {
                return false;
            }

            _isAwake = false;
            turn();
            return true;
        }
    }
}
