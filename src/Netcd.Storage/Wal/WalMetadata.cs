namespace Netcd.Storage.Wal;

/// <summary>The member and cluster that a WAL belongs to. Every segment repeats it in its header.</summary>
/// <param name="NodeId">The member ID.</param>
/// <param name="ClusterId">The cluster ID.</param>
internal readonly record struct WalMetadata(ulong NodeId, ulong ClusterId);
