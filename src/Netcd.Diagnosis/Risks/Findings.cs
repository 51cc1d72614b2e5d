using Netcd.Diagnosis.Answers;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Risks;

/// <summary>The results of the checks that read keys and clients.</summary>
/// <param name="Risks">The findings.</param>
/// <param name="Space">What the database holds, or null if that is not known.</param>
internal sealed record Findings(IReadOnlyList<RiskAnswer> Risks, SpaceUse? Space = null)
{
    public static Findings None { get; } = new([]);

    /// <summary>What the members say about their clients, or null if the user is not root.</summary>
    public ClusterReport? Clients { get; init; }
}

/// <summary>What the pages of the database that are in use hold.</summary>
/// <param name="HistoryShare">The part of them that a compaction would free.</param>
/// <param name="IsMostlyLeases">Whether leases take more of the rest than keys do.</param>
internal sealed record SpaceUse(double HistoryShare, bool IsMostlyLeases);
