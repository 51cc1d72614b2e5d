using Netcd.Protocol.Errors;

namespace Netcd.Core.Scheduling;

/// <summary>A request in the queue of a <see cref="FairGate"/>. It must not change while it waits.</summary>
internal abstract class Waiter
{
    /// <summary>The approximate memory of a call, apart from its request.</summary>
    private const int CallBytes = 4 << 10;

    /// <summary>The rest of a larger request is covered by the budget for uploads.</summary>
    private const int MaxRequestBytes = 64 << 10;

    /// <summary>The call, which is dropped if its caller leaves.</summary>
    public RequestOrigin Origin { get; set; }

    public Flow Flow { get; set; }

    /// <summary>The part of the resource that the request needs.</summary>
    public long Cost { get; set; }

    public int RequestBytes { get; set; }

    /// <summary>The bytes of further buffers that the request holds while it waits.</summary>
    public int Buffered { get; set; }

    /// <summary>Whether the request has had a turn, and therefore goes to the front of its flow.</summary>
    public bool HasBegun { get; init; }

    public long QueuedAt { get; set; }

    /// <summary>The timestamp at which the timeout of a write began, or null if the request is not a write.</summary>
    public long? WriteSince { get; set; }

    /// <summary>The memory that counts against the bound of the queue.</summary>
    public int Bytes => CallBytes + Math.Min(RequestBytes, MaxRequestBytes) + Buffered;

    /// <summary>Runs the request until its next wait. The object may serve another request afterwards.</summary>
    /// <param name="result">An error if the request was refused, has timed out, or has lost its caller.</param>
    public abstract void Resume(EtcdError result);
}
