using Netcd.Core.Runtime.World;

namespace Netcd.Server.World;

/// <summary>
/// A loop that runs on its member's <see cref="LoopThreads"/>, or on the thread pool when they are busy. A loop woken from inside another loop's turn runs next on that same
/// thread (<see cref="LoopScheduler"/>), which saves the wake-up of another one.
/// </summary>
internal sealed class PoolLoop(string name, Action turn, Action<Exception> onFault, bool blocks, LoopThreads? threads)
    : ILoop, IThreadPoolWorkItem
{
    private const int Idle = 0;
    private const int Scheduled = 1;
    private const int Running = 2;
    private const int RunningAndWanted = 3;
    private const int Stopped = 4;

    private readonly ManualResetEventSlim _ended = new(false);
    private readonly LoopActivity _activity = new(name);
    private int _state;
    private volatile bool _stopRequested;
    private int _runningThread;

    /// <summary>Runs its turn, and those of the loops it wakes, on a thread that is not the caller's.</summary>
    public void RunElsewhere()
    {
        if (threads?.TryRun(this) != true)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    public string Name => _activity.Name;

    /// <summary>Whether a turn may wait for the disk.</summary>
    public bool Blocks => blocks;

    public void Wake()
    {
        // Without this fence, the read below could pass the caller's last write, on x64 too. The caller would then rely
        // on a scheduled turn that starts, and looks for work, before that write is visible.
        Interlocked.MemoryBarrier();
        int seen = Volatile.Read(ref _state);
        while (seen is Idle or Running)
        {
            int found = Interlocked.CompareExchange(ref _state, seen == Idle ? Scheduled : RunningAndWanted, seen);
            if (found == seen)
            {
                if (seen == Idle)
                {
                    _activity.OnWoken();
                    LoopScheduler.Schedule(this);
                }

                return;
            }

            seen = found;
        }
    }

    public void Stop()
    {
        _stopRequested = true;
        if (Interlocked.CompareExchange(ref _state, Stopped, Idle) == Idle
            || Interlocked.CompareExchange(ref _state, Stopped, Scheduled) == Scheduled)
        {
            _ended.Set();
        }

        if (Volatile.Read(ref _runningThread) != Environment.CurrentManagedThreadId)
        {
            _ended.Wait();
        }

        _activity.OnEnded();
    }

    void IThreadPoolWorkItem.Execute() => LoopScheduler.Run(this);

    /// <summary>Runs the turn that was scheduled. Called by <see cref="LoopScheduler"/> only.</summary>
    internal void RunTurn()
    {
        if (Interlocked.CompareExchange(ref _state, Running, Scheduled) != Scheduled)
        {
            return;
        }

        Volatile.Write(ref _runningThread, Environment.CurrentManagedThreadId);
        try
        {
            _activity.Run(turn);
        }
        catch (Exception e)
        {
            _stopRequested = true;
            End();
            onFault(e);
            return;
        }

        Volatile.Write(ref _runningThread, 0);
        if (_stopRequested)
        {
            End();
        }
        else if (Interlocked.CompareExchange(ref _state, Idle, Running) != Running)
        {
            Volatile.Write(ref _state, Scheduled);
            _activity.OnWoken();
            LoopScheduler.Schedule(this);
        }
        else if (_stopRequested && Interlocked.CompareExchange(ref _state, Stopped, Idle) == Idle)
        {
            _ended.Set();
        }
    }

    private void End()
    {
        Volatile.Write(ref _state, Stopped);
        _activity.OnEnded();
        _ended.Set();
    }
}
