using System.Runtime.CompilerServices;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// A request's place in a queue. Awaiting it yields an error if the request was refused or its caller has left. It is
/// queued only once its continuation is known, so an admitted request always continues on a worker.
/// </summary>
internal sealed class Ticket(FairGate gate) : ICriticalNotifyCompletion
{
    /// <summary>The approximate memory of a call, apart from its request.</summary>
    public const int CallBytes = 4 << 10;

    /// <summary>The rest of a larger request is covered by the budget for uploads.</summary>
    private const int MaxRequestBytes = 64 << 10;

    private Action? _continuation;
    private EtcdError _result;

    /// <summary>The call, which is dropped if its caller leaves.</summary>
    public RequestOrigin Origin { get; init; }

    public Flow Flow { get; init; }

    /// <summary>The part of the resource that the request needs.</summary>
    public long Cost { get; init; }

    public int RequestBytes { get; init; }

    /// <summary>The bytes of further buffers that the request holds while it waits.</summary>
    public int Buffered { get; set; }

    /// <summary>Whether the request has had a turn, and therefore goes to the front of its flow.</summary>
    public bool HasBegun { get; init; }

    public long QueuedAt { get; set; }

    /// <summary>The timestamp at which the timeout of a possible write began, or null for other requests.</summary>
    public long? WriteSince { get; set; }

    /// <summary>The memory that counts against the bound of the queue.</summary>
    public int Bytes => CallBytes + Math.Min(RequestBytes, MaxRequestBytes) + Buffered;

    public bool IsCompleted => false;

    public Ticket GetAwaiter() => this;

    public EtcdError GetResult() => _result;

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation)
    {
        _continuation = continuation;
        gate.Enqueue(this);
    }

    /// <summary>Runs the request until its next wait.</summary>
    /// <param name="result">An error if the request was refused, has timed out, or has lost its caller.</param>
    public void Resume(EtcdError result)
    {
        _result = result;
        _continuation!();
    }
}
