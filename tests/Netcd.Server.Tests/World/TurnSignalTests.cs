using Netcd.Core.Runtime.World;
using Netcd.Server.World;
using Netcd.Storage.Disk.Local;

namespace Netcd.Server.Tests.World;

public sealed class TurnSignalTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly RealWorld _world = new(new LocalDisk());

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task The_task_continues_on_the_same_thread_after_the_turn_and_before_the_next_loop()
    {
        var signal = new TurnSignal();
        var steps = new List<(string Name, int Thread)>();
        var finished = new TaskCompletionSource();
        ILoop wal = _world.CreateLoop("wal", () => finished.SetResult(), finished.SetException, LoopWaits.ForOneSync);
        ILoop raft = _world.CreateLoop("raft", Turn, finished.SetException);
        Task writer = WriteAsync();

        raft.Wake();
        await finished.Task.WaitAsync(Timeout);

        Assert.True(writer.IsCompletedSuccessfully);
        Assert.Equal([("turn", steps[0].Thread), ("write", steps[0].Thread)], steps);

        void Turn()
        {
            signal.Set();
            wal.Wake();
            steps.Add(("turn", Environment.CurrentManagedThreadId));
        }

        async Task WriteAsync()
        {
            await signal.WaitAsync().ConfigureAwait(false);
            steps.Add(("write", Environment.CurrentManagedThreadId));
        }
    }

    [Fact]
    public async Task No_signal_is_lost_when_it_races_with_the_wait()
    {
        const int count = 200_000;
        var signal = new TurnSignal();
        int produced = 0;
        Task consumer = Task.Run(async () =>
        {
            while (Volatile.Read(ref produced) < count)
            {
                await signal.WaitAsync();
            }
        });

        Parallel.For(0, count, _ =>
        {
            Interlocked.Increment(ref produced);
            signal.Set();
        });

        await consumer.WaitAsync(Timeout);
    }

    [Fact]
    public async Task A_loop_that_keeps_waking_itself_does_not_hold_back_completions()
    {
        var completion = new Completion();
        ILoop? loop = null;
        bool isFirst = true;
        loop = _world.CreateLoop("watch", Turn, completion.Delivered.SetException);

        loop.Wake();

        await completion.Delivered.Task.WaitAsync(Timeout);
        loop.Stop();

        void Turn()
        {
            if (isFirst)
            {
                isFirst = false;
                _world.Deliver(completion);
            }

            loop!.Wake();
        }
    }

    private sealed class Completion : ICompletion
    {
        public TaskCompletionSource Delivered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Deliver(bool onThisThread) => Delivered.SetResult();
    }
}
