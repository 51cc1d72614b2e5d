using Netcd.Core.Bootstrap;

namespace Netcd.Core.Duties.Integrity;

/// <summary>What the two phases of a repair share.</summary>
/// <param name="Policy">Decides whether the member runs with its database.</param>
/// <param name="Status">Reports what the repair waits for.</param>
/// <param name="Peers">Asks other members to confirm a source.</param>
/// <param name="Divergent">The members that must not be a source unless they are confirmed.</param>
/// <param name="Sources">Compares a source with the other members.</param>
internal sealed record RepairContext(
    RepairPolicy Policy, RepairStatus Status, PeerHashes Peers, DivergentMembers Divergent, SourceCheck Sources);
