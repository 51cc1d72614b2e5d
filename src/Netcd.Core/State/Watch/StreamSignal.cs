using System.Threading.Tasks.Sources;
using Netcd.Core.Runtime.World;

namespace Netcd.Core.State.Watch;

/// <summary>
/// Lets one task at a time wait without allocating. <see cref="Wait"/> and <see cref="Set"/> require the owner's
/// lock. The task continues like the caller of a request (<see cref="IWorld.Deliver"/>), and never under that lock. The
/// events of a batch of entries therefore leave in the same write as the responses to those entries.
/// </summary>
internal sealed class StreamSignal(IWorld world) : IValueTaskSource<bool>, ICompletion
{
    private ManualResetValueTaskSourceCore<bool> _core;
    private bool _isAwaited;
    private bool _result;
    private bool _isHeld;
    private bool _isDue;

    /// <summary>Starts a wait.</summary>
    /// <exception cref="InvalidOperationException">Another task is already waiting.</exception>
    public ValueTask<bool> Wait()
    {
        if (_isAwaited)
        {
            throw new InvalidOperationException("only one task at a time may wait on a watch stream");
        }

        _core.Reset();
        _isAwaited = true;
        return new ValueTask<bool>(this, _core.Version);
    }

    /// <summary>Ends the wait, if there is one.</summary>
    public void Set(bool result)
    {
        if (_isAwaited)
        {
            (_isAwaited, _result) = (false, result);
            _isDue = _isHeld;
            if (!_isHeld)
            {
                world.Deliver(this);
            }
        }
    }

    void ICompletion.Deliver(bool onThisThread)
    {
        _core.RunContinuationsAsynchronously = !onThisThread;
        _core.SetResult(_result);
    }

    bool IValueTaskSource<bool>.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<bool>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<bool>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    /// <summary>Holds the waiting task back, and continues it on the disposing thread if its wait has ended.</summary>
    internal readonly ref struct Hold
    {
        private readonly StreamSignal _signal;
        private readonly Lock _owner;

        public Hold(StreamSignal signal, Lock owner)
        {
            (_signal, _owner) = (signal, owner);
            lock (owner)
            {
                signal._isHeld = true;
            }
        }

        public void Dispose()
        {
            bool isDue;
            lock (_owner)
            {
                (isDue, _signal._isDue, _signal._isHeld) = (_signal._isDue, false, false);
            }

            if (isDue)
            {
                ((ICompletion)_signal).Deliver(onThisThread: true);
            }
        }
    }
}
