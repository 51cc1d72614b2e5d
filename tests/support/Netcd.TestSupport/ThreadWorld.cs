using Netcd.Core.Runtime.World;
using Netcd.Storage.Disk;

namespace Netcd.TestSupport;

/// <summary>A world with the real clock and one real thread per loop.</summary>
internal sealed class ThreadWorld : IWorld
{
    public TimeProvider Clock => TimeProvider.System;

    public IDisk Disk
    {
        get => field ?? throw new NotSupportedException("this world has no disk");
        init;
    }

    public Random Random { get; } = new(1);

    public void FillSecret(Span<byte> buffer) => System.Security.Cryptography.RandomNumberGenerator.Fill(buffer);

    public ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never) => new ThreadLoop(name, turn, onFault);

    public TimeProvider ExpiryClock => Clock;

    public TimeProvider TickClock => Clock;

    public long AvailableMemory => long.MaxValue;

    public int ProcessorCount => 1;

    public void OnMemoryReleased(long bytes)
    {
    }

    public void Deliver(ICompletion completion) => completion.Deliver(onThisThread: false);

    public bool Buggify(BuggifyPoint point) => false;

    public void PauseBackground(TimeSpan time)
    {
    }

    public TimeProvider ForPolling(TimeProvider clock) => clock;

    public bool Block(Task task, TimeSpan limit) => task.Wait(limit);

    public void RunInBackground(string name, Action work) => Task.Run(work);

    private sealed class ThreadLoop : ILoop
    {
        private readonly AutoResetEvent _awake = new(false);
        private readonly Thread _thread;
        private volatile bool _isStopped;

        public ThreadLoop(string name, Action turn, Action<Exception> onFault)
        {
            _thread = new Thread(() => Run(turn, onFault)) { IsBackground = true, Name = name };
            _thread.Start();
        }

        public void Wake() => _awake.Set();

        public void Stop()
        {
            _isStopped = true;
            _awake.Set();
            if (Thread.CurrentThread != _thread)
            {
                _thread.Join();
            }
        }

        private void Run(Action turn, Action<Exception> onFault)
        {
            try
            {
                while (_awake.WaitOne() && !_isStopped)
                {
                    turn();
                }
            }
            catch (Exception e)
            {
                onFault(e);
            }
        }
    }
}
