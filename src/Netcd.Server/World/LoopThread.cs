using Netcd.Rpc.Connections;

namespace Netcd.Server.World;

/// <summary>
/// A thread that waits for loops to run: waking it costs one signal, where the thread pool wakes two threads and searches its queues.
/// Runs one loop, and those it wakes, at a time; when it is busy the pool takes the next. Ends with its member.
/// </summary>
internal sealed class LoopThread(string name) : IDisposable
{
    private readonly ThreadSignal _signal = new();
    private PoolLoop? _first;
    private Thread? _thread;
    private int _isTaken;
    private volatile bool _isEnding;

    /// <summary>Runs a loop's turn and those it wakes.</summary>
    /// <returns>False when the thread is busy.</returns>
    public bool TryRun(PoolLoop first)
    {
        if (Interlocked.CompareExchange(ref _isTaken, 1, 0) != 0)
        {
            return false;
        }

        _first = first;
        if (_thread is null)
        {
            _thread = new Thread(Run) { Name = name, IsBackground = true };
            _thread.Start();
        }

        _signal.Set();
        return true;
    }

    /// <summary>Lets the thread end when it has done what it runs at the moment. Does not wait: the caller may be what it runs.</summary>
    public void Dispose()
    {
        _isEnding = true;
        if (Interlocked.CompareExchange(ref _isTaken, 1, 0) == 0)
        {
            _signal.Set();
        }
    }

    private void Run()
    {
        while (true)
        {
            if (!_signal.Wait())
            {
                continue;
            }

            if (_first is not { } first)
            {
                return;
            }

            LoopScheduler.Run(first);
            _first = null;
            Interlocked.Exchange(ref _isTaken, 0);
            if (_isEnding && Interlocked.CompareExchange(ref _isTaken, 1, 0) == 0)
            {
                return;
            }
        }
    }
}
