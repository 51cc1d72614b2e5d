namespace Netcd.Core.State.Backend;

/// <summary>
/// Receives every write of every entry, including the records of the <c>key</c> bucket, but not the deletions of
/// compactions. It is called under the gate, so it must be fast and must not throw.
/// </summary>
internal interface IBackendJournal : IBackendWriter
{
    /// <summary>
    /// Marks the writes since the previous call as the complete effects of the entry with this index.
    /// </summary>
    void EndEntry(ulong index);

    /// <summary>
    /// Signals that a received database is about to replace this one. Its changes are never reported.
    /// </summary>
    void OnReplacing();
}
