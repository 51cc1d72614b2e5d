namespace Netcd.Core.Runtime.Scheduling;

/// <summary>Describes the calls of a transport to the scheduler. Thread-safe.</summary>
internal interface ICallInspector
{
    /// <summary>Returns the flow of a call, without a prefix.</summary>
    Flow FlowOf(object call);

    /// <summary>Returns whether the caller no longer waits for the response.</summary>
    bool IsGone(object call);

    /// <summary>
    /// Returns a task that completes when the caller has read enough of its earlier responses, or null if it has.
    /// </summary>
    Task? WaitForReader(object call);

    /// <summary>Records that a call has waited in a queue.</summary>
    void OnWaited(object call, TimeSpan wait)
    {
    }

    /// <summary>Returns how long a call has waited in queues so far.</summary>
    TimeSpan WaitOf(object call) => default;

    /// <summary>Returns the bytes of the request if they stay valid until the call ends, or else nothing.</summary>
    ReadOnlyMemory<byte> RequestOf(object call) => default;
}
