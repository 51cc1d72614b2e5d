namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// The call behind a request. Its flow is looked up only when a queue or pool needs it. The default value stands for a
/// caller inside the process, which gets its response in one piece.
/// </summary>
internal readonly struct RequestOrigin(ICallInspector? inspector, object call)
{
    /// <summary>Whether the request does not come from a client connection.</summary>
    public bool IsLocal => inspector is null;

    /// <inheritdoc cref="ICallInspector.IsGone"/>
    public bool IsGone => inspector?.IsGone(call) == true;

    /// <inheritdoc cref="ICallInspector.WaitOf"/>
    public TimeSpan Waited => inspector?.WaitOf(call) ?? default;

    /// <summary>Returns the flow of a request for a key.</summary>
    public Flow FlowOf(ReadOnlySpan<byte> key = default) =>
        (inspector?.FlowOf(call) ?? new Flow("", "", "")) with { Prefix = Flow.PrefixOf(key) };

    /// <inheritdoc cref="ICallInspector.WaitForReader"/>
    public Task? WaitForReader() => inspector?.WaitForReader(call);

    /// <inheritdoc cref="ICallInspector.OnWaited"/>
    public void OnWaited(TimeSpan wait) => inspector?.OnWaited(call, wait);

    /// <summary>Returns a request in memory that lasts as long as the call, and copies it only if necessary.</summary>
    public ReadOnlyMemory<byte> Keep(ReadOnlySpan<byte> request) =>
        inspector?.RequestOf(call) is { } received && received.Span == request ? received : request.ToArray();
}
