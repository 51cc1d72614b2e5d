namespace Netcd.Simulation.Processes;

/// <summary>A check cannot start or continue, for a reason that is not a fault of the cluster.</summary>
/// <param name="message">The cause and the remedy.</param>
internal sealed class SetupException(string message) : Exception(message);
