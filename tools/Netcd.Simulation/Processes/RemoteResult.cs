using Netcd.Simulation.Verification;

namespace Netcd.Simulation.Processes;

/// <summary>The result of a run against real members.</summary>
/// <param name="Violations">The violated guarantees, with their evidence.</param>
/// <param name="Faults">The faults that happened, with their times.</param>
/// <param name="Operations">The number of requests that succeeded.</param>
internal sealed record RemoteResult(IReadOnlyList<Violation> Violations, IReadOnlyList<string> Faults, int Operations);
