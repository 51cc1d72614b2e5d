namespace Netcd.Core.Replication.Apply;

/// <summary>Settings that change the effect of entries. They must be the same on all members of a cluster.</summary>
/// <param name="PersistLeaseCheckpoints"><c>--experimental-enable-lease-checkpoint-persist</c>.</param>
internal sealed record V3ApplierOptions(bool PersistLeaseCheckpoints);
