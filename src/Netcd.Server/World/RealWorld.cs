using System.Security.Cryptography;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Rpc.Connections;
using Netcd.Storage.Disk;

namespace Netcd.Server.World;

/// <summary>The world of a production member: system clock, real disk, threads and the thread pool.</summary>
internal sealed class RealWorld : IWorld, IDisposable
{
    private const int WaitingThreads = 6;

    private readonly LoopThreads? _threads;
    private readonly TimerThread _ticks = new("ticks", static (callback, state) =>
    {
        using LoopScheduler.InlineTurn turn = LoopScheduler.RunNextTurnHere();
        callback(state);
    });

    /// <summary>Creates the world over a disk.</summary>
    public RealWorld(IDisk disk)
        : this(disk, TimeProvider.System, hasOwnThreads: true)
    {
    }

    /// <summary>Creates the world over a disk.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="expiryClock">Time as users count it.</param>
    /// <param name="hasOwnThreads">Whether loops have threads that wait for them; else the thread pool runs them all.</param>
    internal RealWorld(IDisk disk, TimeProvider expiryClock, bool hasOwnThreads)
    {
        DiskWait.Threads = ServingThreads.OfProcess;
        Disk = disk;
        ExpiryClock = expiryClock;
        _threads = hasOwnThreads ? new LoopThreads() : null;

        if (!hasOwnThreads)
        {
            return;
        }

        // Threads of the pool wait for the disk in snapshots, large ranges and syncs of the log. Beyond its minimum the pool adds two a second.
        ThreadPool.GetMinThreads(out int workers, out int ports);
        ThreadPool.SetMinThreads(Math.Max(workers, Processors.Count + WaitingThreads), ports);
    }

    /// <inheritdoc/>
    public TimeProvider Clock => TimeProvider.System;

    /// <inheritdoc/>
    public TimeProvider ExpiryClock { get; }

    /// <inheritdoc/>
    TimeProvider IWorld.TickClock => _threads is null ? Clock : _ticks;

    /// <inheritdoc/>
    public IDisk Disk { get; }

    /// <inheritdoc/>
    public Random Random => Random.Shared;

    /// <inheritdoc/>
    public long AvailableMemory => ProcessHeap.Limit;

    /// <inheritdoc/>
    public int ProcessorCount => Processors.Count;

    /// <inheritdoc/>
    public void OnMemoryReleased(long bytes) => ProcessHeap.OnReleased(bytes);

    /// <inheritdoc/>
    public void FillSecret(Span<byte> buffer) => RandomNumberGenerator.Fill(buffer);

    /// <inheritdoc/>
    public ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never) =>
        waits != LoopWaits.Long ? new PoolLoop(name, turn, onFault, blocks: waits != LoopWaits.Never, _threads)
        : _threads is not null ? new ThreadLoop(name, turn, onFault)
        : new PoolLoop(name, () => LoopScheduler.RunAlone(turn), onFault, blocks: true, threads: null);

    /// <inheritdoc/>
    public void Deliver(ICompletion completion) => LoopScheduler.Deliver(completion);

    /// <inheritdoc/>
    public void RunInBackground(string name, Action work)
    {
        var thread = new Thread(() => work()) { Name = name, IsBackground = true };
        thread.Start();
    }

    /// <inheritdoc/>
    public void PauseBackground(TimeSpan time) => Thread.Sleep(time);

    /// <summary>Ends the threads. After the member has stopped.</summary>
    public void Dispose() => _threads?.Dispose();

    /// <inheritdoc/>
    TimeProvider IWorld.ForPolling(TimeProvider clock) => TimerThread.ForPolling(clock);

    public bool Buggify(BuggifyPoint point) => false;

    public bool Block(Task task, TimeSpan limit) => task.Wait(limit);
}
