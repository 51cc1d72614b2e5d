namespace Netcd.Storage.Snapshots;

/// <summary>The result of looking for the newest snapshot.</summary>
/// <param name="Snapshot">The snapshot, or null.</param>
/// <param name="Unreadable">Paths of newer files that cannot be read.</param>
internal sealed record SnapshotSearch(RaftSnapshot? Snapshot, IReadOnlyList<string> Unreadable);
