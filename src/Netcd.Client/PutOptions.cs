namespace Netcd.Client;

/// <summary>The options of a write.</summary>
public readonly record struct PutOptions
{
    /// <summary>
    /// The lease to attach the key to, or 0. To attach a key to a session, use <see cref="IEtcdSession.PutAsync"/>.
    /// </summary>
    public long LeaseId { get; init; }

    /// <summary>
    /// The time after which the key is deleted unless it is written again, rounded up to whole seconds. Zero keeps the
    /// key. It cannot be combined with <see cref="LeaseId"/>. Each such write creates a lease, and revokes the lease of
    /// this client's previous write of the key, which takes up to three extra calls. Attach no other keys to it.
    /// </summary>
    public TimeSpan TimeToLive { get; init; }
}
