using Netcd.Core.Runtime.World;
using Netcd.Storage.Disk;

namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>The world of a member's parts, in which all blocking work has an owner.</summary>
internal sealed class MemberWorld(IWorld world, MemberTasks tasks) : IWorld
{
    public TimeProvider Clock { get; } = world.Clock;

    public TimeProvider ExpiryClock => world.ExpiryClock;

    TimeProvider IWorld.TickClock => world.TickClock;

    public IDisk Disk => world.Disk;

    public Random Random => world.Random;

    public long AvailableMemory => world.AvailableMemory;

    public int ProcessorCount => world.ProcessorCount;

    public void OnMemoryReleased(long bytes) => world.OnMemoryReleased(bytes);

    public void FillSecret(Span<byte> buffer) => world.FillSecret(buffer);

    public ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never) =>
        world.CreateLoop(name, turn, onFault, waits);

    public void Deliver(ICompletion completion) => world.Deliver(completion);

    public bool Buggify(BuggifyPoint point) => world.Buggify(point);

    public void RunInBackground(string name, Action work) => tasks.RunBlocking(world, name, work);

    public void PauseBackground(TimeSpan time) => world.PauseBackground(time);

    TimeProvider IWorld.ForPolling(TimeProvider clock) => world.ForPolling(clock);

    bool IWorld.Block(Task task, TimeSpan limit) => world.Block(task, limit);
}
