namespace Netcd.Core.State.Backend;

/// <summary>
/// The scope in which one Raft entry is applied. Always dispose it. If it ends without <see cref="Complete"/>, only
/// part of the entry's effects may be in memory, so the backend refuses all further commits.
/// </summary>
internal ref struct BackendEntry
{
    private BackendStore? _store;

    internal BackendEntry(BackendStore store) => _store = store;

    /// <summary>Marks all effects of the entry as written and ends the scope.</summary>
    public void Complete()
    {
        _store?.EndEntry(completed: true);
        _store = null;
    }

    /// <summary>
    /// Ends the scope. Without an earlier call to <see cref="Complete"/>, this prevents all further commits.
    /// </summary>
    public void Dispose()
    {
        _store?.EndEntry(completed: false);
        _store = null;
    }
}
