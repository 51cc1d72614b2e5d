namespace Netcd.Core.Replication.Peers;

/// <summary>The hash of a member's key-value history.</summary>
/// <param name="Hash">CRC-32C of the history up to the asked revision.</param>
/// <param name="CompactRevision">Its last compaction, -1 when there was none.</param>
/// <param name="CurrentRevision">Its store revision when it answered.</param>
/// <param name="HashRevision">The asked revision, or the current one; 0 from members up to 3.5, which do not say it.</param>
internal sealed record PeerHash(uint Hash, long CompactRevision, long CurrentRevision, long HashRevision = 0);
