using System.Runtime.CompilerServices;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Scheduling;

/// <summary>
/// A request's place in a queue. Awaiting it yields an error if the request was refused or its caller has left. It is
/// queued only once its continuation is known, so an admitted request always continues on a worker.
/// </summary>
internal sealed class Ticket(FairGate gate) : Waiter, ICriticalNotifyCompletion
{
    private Action? _continuation;
    private EtcdError _result;

    public bool IsCompleted => false;

    public Ticket GetAwaiter() => this;

    public EtcdError GetResult() => _result;

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation)
    {
        _continuation = continuation;
        gate.Enqueue(this);
    }

    public override void Resume(EtcdError result)
    {
        _result = result;
        _continuation!();
    }
}
