using System.Collections.Concurrent;
using Netcd.Core.Runtime.World;
using Netcd.Rpc.Connections;
using Netcd.Server.World;
using Netcd.Storage.Disk.Memory;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.World;

public sealed class TimerThreadTests
{
    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(1);

    [Fact]
    public async Task Timers_repeat_only_with_a_period_and_the_thread_ends_with_the_last_one()
    {
        var clock = new TimerThread("test", static (callback, state) => callback(state));
        var threads = new ConcurrentQueue<Thread>();
        int calls = 0;
        using ITimer once = clock.CreateTimer(_ => calls++, null, TimeSpan.FromDays(1), Never);
        once.Change(TimeSpan.Zero, Never);
        ITimer periodic = clock.CreateTimer(_ => threads.Enqueue(Thread.CurrentThread), null, Short, Short);

        await Soon.TrueAsync(() => threads.Count >= 3);
        periodic.Dispose();

        Assert.False(periodic.Change(Short, Short));
        await Soon.TrueAsync(() => !threads.Last().IsAlive);
        Assert.Equal(1, calls);
    }

    [Fact]
    public async Task Tick_runs_one_turn_on_its_own_thread_and_the_next_loop_elsewhere()
    {
        using var world = new RealWorld(new MemoryDisk());
        var threads = new ConcurrentQueue<string?>();
        ILoop next = world.CreateLoop("next", Record, static _ => { });
        ILoop first = world.CreateLoop("first", (Action)Record + next.Wake, static _ => { });

        using ITimer tick = ((IWorld)world).TickClock.CreateTimer(_ => first.Wake(), null, Short, Never);

        await Soon.TrueAsync(() => threads.Count == 2);
        Assert.Equal(["ticks", "loops-1"], threads);

        void Record() => threads.Enqueue(Thread.CurrentThread.Name);
    }
}
