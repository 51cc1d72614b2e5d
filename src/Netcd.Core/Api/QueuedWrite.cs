using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;
using Netcd.Core.Proposals;
using Netcd.Core.Requests;
using Netcd.Core.Scheduling;
using Netcd.Core.World;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Api;

/// <summary>
/// A write that waits for the <see cref="WriteWindow"/> and then for its result. It returns to its pool when the result
/// has been read.
/// </summary>
/// <remarks>
/// An async method would allocate several objects for each write. Those of a long queue would survive every garbage
/// collection, and all clients would wait while they are copied.
/// </remarks>
internal sealed class QueuedWrite(Proposer proposer, ObjectPool<QueuedWrite> pool)
    : Waiter, IValueTaskSource<ApplyResult>
{
    private ManualResetValueTaskSourceCore<bool> _signal;
    private ValueTaskAwaiter<ApplyResult> _applying;
    private Action? _complete;
    private ClientWrite _write;

    /// <summary>Queues a write. Await the result exactly once.</summary>
    public ValueTask<ApplyResult> RunAsync(WriteWindow window, in ClientWrite write)
    {
        (_write, Origin, Flow, WriteSince) = (write, write.Terms.Origin, write.Flow, write.Terms.Since);
        RequestBytes = write.Request.Length;
        Cost = WriteWindow.CostOf(RequestBytes + write.Terms.Weight);
        window.Enqueue(this);
        return new ValueTask<ApplyResult>(this, _signal.Version);
    }

    public override void Resume(EtcdError result)
    {
        ValueTask<ApplyResult> applying = result == EtcdError.None ? ProposeAsync() : new(ApplyResult.Failed(result));
        _applying = applying.GetAwaiter();
        if (_applying.IsCompleted)
        {
            Complete();
        }
        else
        {
            _applying.UnsafeOnCompleted(_complete ??= Complete);
        }
    }

    ApplyResult IValueTaskSource<ApplyResult>.GetResult(short token)
    {
        _signal.GetResult(token);
        ValueTaskAwaiter<ApplyResult> applied = _applying;
        _signal.Reset();
        (_applying, _write, Origin) = (default, default, default);
        pool.Return(this);
        return applied.GetResult();
    }

    ValueTaskSourceStatus IValueTaskSource<ApplyResult>.GetStatus(short token) => _signal.GetStatus(token);

    void IValueTaskSource<ApplyResult>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _signal.OnCompleted(continuation, state, token, flags);

    // An exception belongs to this call, and must not stop the worker of the queue.
    private ValueTask<ApplyResult> ProposeAsync()
    {
        try
        {
            return proposer.ProposeDeferredAsync(_write.Kind, _write.Request.Span, _write.Caller, _write.Terms);
        }
        catch (Exception e)
        {
            return ValueTask.FromException<ApplyResult>(e);
        }
    }

    private void Complete() => _signal.SetResult(true);
}
