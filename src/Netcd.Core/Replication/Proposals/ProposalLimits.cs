namespace Netcd.Core.Replication.Proposals;

/// <summary>The limits that a member applies to each proposal.</summary>
/// <param name="MaxEntryBytes">The size of the largest entry.</param>
/// <param name="MaxApplyLag">How many entries may be committed but not yet applied.</param>
/// <param name="PrefersRevocations">Whether leases can be revoked at twice that lag, which lightens the load.</param>
internal sealed record ProposalLimits(int MaxEntryBytes, ulong MaxApplyLag, bool PrefersRevocations);
