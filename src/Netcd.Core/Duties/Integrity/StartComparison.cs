using Netcd.Core.State.Membership;

namespace Netcd.Core.Duties.Integrity;

/// <summary>The hashes that a starting member could compare.</summary>
/// <param name="Members">The cluster as that member knows it.</param>
/// <param name="Revision">Its revision.</param>
/// <param name="Hashes">The hash at that revision of each member that has one, including this one.</param>
internal sealed record StartComparison(MembershipView Members, long Revision, Dictionary<ulong, uint> Hashes);
