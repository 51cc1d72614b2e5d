using System.Collections.Concurrent;
using System.Security.Cryptography;
using Netcd.Core.Host.Offline;
using Netcd.Core.Runtime.World;
using Netcd.Storage.Disk;

namespace Netcd.CommandLine.Offline;

/// <summary>The loops of a member take turns on the thread that calls <see cref="Run"/>.</summary>
internal sealed class ToolWorld(IDisk disk) : PlainWorld, IToolWorld
{
    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(20);

    private readonly BlockingCollection<ToolLoop> _awake = [];

    /// <inheritdoc/>
    public override TimeProvider Clock => TimeProvider.System;

    /// <inheritdoc/>
    public override IDisk Disk => disk;

    /// <inheritdoc/>
    public override Random Random => Random.Shared;

    /// <inheritdoc/>
    public override long AvailableMemory { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <inheritdoc/>
    public override void FillSecret(Span<byte> buffer) => RandomNumberGenerator.Fill(buffer);

    /// <inheritdoc/>
    public override ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never) => new ToolLoop(_awake, turn, onFault);

    /// <inheritdoc/>
    public override void RunInBackground(string name, Action work) => new Thread(() => work()) { Name = name, IsBackground = true }.Start();

    /// <inheritdoc/>
    public void Run(Func<bool> until)
    {
        while (!until())
        {
            if (_awake.TryTake(out ToolLoop? loop, Glance))
            {
                loop.Run();
            }
        }
    }

    private sealed class ToolLoop(BlockingCollection<ToolLoop> awake, Action turn, Action<Exception> onFault) : ILoop
    {
        private int _isAwake;
        private volatile bool _isStopped;

        public void Wake()
        {
            if (Interlocked.Exchange(ref _isAwake, 1) == 0)
            {
                awake.Add(this);
            }
        }

        /// <summary>Only the thread that runs the loops stops them, so no turn is running elsewhere.</summary>
        public void Stop() => _isStopped = true;

        public void Run()
        {
            // This is a full fence, so that the turn cannot look for work before the flag is cleared.
            Interlocked.Exchange(ref _isAwake, 0);
            if (_isStopped)
            {
                return;
            }

            try
            {
                turn();
            }
            catch (Exception e)
            {
                _isStopped = true;
                onFault(e);
            }
        }
    }
}
