namespace Netcd.Core.State.Backend;

/// <summary>Is notified when readers must switch to a new snapshot.</summary>
internal interface IBackendObserver
{
    /// <summary>Called under the gate by the loop that created the snapshot. It must be fast.</summary>
    void OnSnapshot(BackendSnapshot snapshot);

    /// <summary>
    /// Called before a received file replaces the database. Later snapshots belong to the new file, so readers must
    /// keep their current snapshot until the observer has loaded the new state.
    /// </summary>
    void OnReplacing();
}
