namespace Netcd.Core.Replication.Consensus;

/// <summary>Identifies a proposal that a follower forwards to the leader.</summary>
/// <param name="Sender">A random number that the follower's process draws once.</param>
/// <param name="Sequence">Counts the proposals that this process has forwarded, from 1.</param>
/// <param name="IsCopy">Whether the follower has sent this proposal before.</param>
internal readonly record struct ProposalIdentity(ulong Sender, ulong Sequence, bool IsCopy);
