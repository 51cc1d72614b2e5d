namespace Netcd.Core.Replication.Snapshots;

/// <summary>The database of a snapshot that has arrived and is durable.</summary>
/// <param name="Sender">The member that sent it.</param>
/// <param name="Index">The last entry that it holds.</param>
/// <param name="Term">The term of that entry.</param>
/// <param name="HadDigest">Whether it matched a digest of page checksums from the sender.</param>
internal sealed record ReceivedDatabase(ulong Sender, ulong Index, ulong Term, bool HadDigest);
