using Netcd.Core.Runtime.World;
using Netcd.Server.World;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Stress.Scenarios;

/// <summary>A world with the server's loops and the real clock, but with a disk in memory.</summary>
/// <param name="hasOwnThreads">False to run all loops on the thread pool, as an embedded member may.</param>
internal sealed class StressWorld(bool hasOwnThreads) : PlainWorld, IDisposable
{
    private readonly LoopThreads? _threads = hasOwnThreads ? new() : null;

    public override TimeProvider Clock => TimeProvider.System;

    public override IDisk Disk { get; } = new MemoryDisk();

    public override Random Random => Random.Shared;

    public override void FillSecret(Span<byte> buffer) => Random.NextBytes(buffer);

    public override ILoop CreateLoop(
        string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never) =>
        waits == LoopWaits.Long && _threads is not null
            ? new ThreadLoop(name, turn, onFault)
            : new PoolLoop(name, turn, onFault, blocks: waits != LoopWaits.Never, _threads);

    public override void Deliver(ICompletion completion) => LoopScheduler.Deliver(completion);

    /// <summary>Makes the watch queues so small that a few writes fill them.</summary>
    public override bool Buggify(BuggifyPoint point) => point == BuggifyPoint.SmallWatchBounds;

    public override void RunInBackground(string name, Action work) => Round.Start(work);

    public void Dispose() => _threads?.Dispose();
}
