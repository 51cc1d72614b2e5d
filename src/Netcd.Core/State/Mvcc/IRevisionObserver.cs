namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Is notified of every store revision in order. It is called on the apply loop after the revision has become readable,
/// and must not block.
/// </summary>
internal interface IRevisionObserver
{
    /// <summary>
    /// Receives all changes of one revision in order. The span is valid only during the call, but its elements may be
    /// kept.
    /// </summary>
    void OnRevision(long revision, ReadOnlySpan<KeyChange> changes);

    /// <summary>Learns that the store has skipped to a revision, without any change.</summary>
    void OnRaised(long revision)
    {
    }
}
