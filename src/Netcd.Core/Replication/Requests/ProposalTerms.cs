using Netcd.Core.Runtime.Scheduling;

namespace Netcd.Core.Replication.Requests;

/// <summary>What a client's write brings along from its admission. The default stands for any other proposal.</summary>
/// <param name="Weight">The cost of applying it, which counts against the write window in addition to its size.</param>
/// <param name="Origin">The call. If it ends while the proposal waits for a leader, that is dropped.</param>
/// <param name="Since">The timestamp at which it began to wait, and its timeout began, or null if it did not.</param>
internal readonly record struct ProposalTerms(int Weight, RequestOrigin Origin, long? Since = null)
{
    /// <summary>Whether a client's request bypasses the write window, as the member's own requests do.</summary>
    public bool IsExempt { get; init; }
}
