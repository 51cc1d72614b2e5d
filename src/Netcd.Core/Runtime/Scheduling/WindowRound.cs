namespace Netcd.Core.Runtime.Scheduling;

/// <summary>What was measured while the write window had one size.</summary>
/// <param name="Size">The size of the window.</param>
/// <param name="Throughput">The cost of the writes of all members that were applied per second.</param>
/// <param name="Latency">The mean time from the proposal of a local write to its result.</param>
/// <param name="WasFull">Whether writes waited for the window.</param>
/// <param name="Share">This member's part of the throughput, where 1 is an equal part for each member.</param>
internal readonly record struct WindowRound(
    long Size, double Throughput, TimeSpan Latency, bool WasFull, double Share = 1);
