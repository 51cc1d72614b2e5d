namespace Netcd.Core.Backend;

/// <summary>
/// Hears every write of every entry, records of bucket <c>key</c> too, but not what compactions remove. Called under the gate: it must be quick and must not throw.
/// </summary>
public interface IBackendJournal : IBackendWriter
{
    /// <summary>The writes since the last call are all that the entry with this index has made.</summary>
    void EndEntry(ulong index);

    /// <summary>The database is about to be replaced by a received one, whose changes will never be told.</summary>
    void OnReplacing();
}
