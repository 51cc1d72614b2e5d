using Netcd.Storage.Disk;

namespace Netcd.Core.Runtime.World;

/// <summary>
/// The base of a world with one clock, one processor and no memory limit, which never takes a rare branch on purpose.
/// Offline tools and tests derive from it. A world that wraps another must implement <see cref="IWorld"/> instead, so
/// that it cannot forget to forward a member.
/// </summary>
internal abstract class PlainWorld : IWorld
{
    public abstract TimeProvider Clock { get; }

    public virtual TimeProvider ExpiryClock => Clock;

    public TimeProvider TickClock => Clock;

    public abstract IDisk Disk { get; }

    public abstract Random Random { get; }

    public virtual long AvailableMemory => long.MaxValue;

    public virtual int ProcessorCount => 1;

    public virtual void OnMemoryReleased(long bytes)
    {
    }

    public abstract void FillSecret(Span<byte> buffer);

    public abstract ILoop CreateLoop(
        string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never);

    public virtual void Deliver(ICompletion completion) => completion.Deliver(onThisThread: false);

    public virtual bool Buggify(BuggifyPoint point) => false;

    public abstract void RunInBackground(string name, Action work);

    public void PauseBackground(TimeSpan time)
    {
    }

    public TimeProvider ForPolling(TimeProvider clock) => clock;

    public virtual bool Block(Task task, TimeSpan limit) => task.Wait(limit);
}
