namespace Netcd.Core.Replication.Snapshots;

/// <summary>When snapshots are taken.</summary>
/// <param name="SnapshotCount">Applied entries between two snapshots.</param>
/// <param name="SnapshotBytes">Applied bytes after which the next one is due all the same.</param>
internal sealed record SnapshotTakerOptions(ulong SnapshotCount, long SnapshotBytes);
