using System.Threading.Tasks.Sources;

namespace Netcd.Server.World;

/// <summary>
/// Wakes a single waiting task. If a loop's turn sets the signal, the task continues on the same thread when that turn
/// ends. It then sees all the work of the turn together, and no other thread has to be woken. The task must not block.
/// <see cref="Set"/> is thread-safe.
/// </summary>
internal sealed class TurnSignal : IValueTaskSource, IThreadPoolWorkItem
{
    private const int Clear = 0;
    private const int Awaited = 1;
    private const int Signaled = 2;

    private ManualResetValueTaskSourceCore<bool> _core;
    private int _state;

    /// <summary>Ends the current wait, or else the next one.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref _state, Signaled) == Awaited)
        {
            LoopScheduler.RunAfterTurn(this);
        }
    }

    /// <summary>
    /// Waits for the signal and clears it. If it is set already, the task continues on the thread pool, so that a task
    /// that always has work does not keep a loop's thread.
    /// </summary>
    public ValueTask WaitAsync()
    {
        _core.Reset();
        var wait = new ValueTask(this, _core.Version);
        if (Interlocked.CompareExchange(ref _state, Awaited, Clear) != Clear)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        return wait;
    }

    void IThreadPoolWorkItem.Execute()
    {
        Interlocked.Exchange(ref _state, Clear);
        _core.SetResult(true);
    }

    void IValueTaskSource.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
