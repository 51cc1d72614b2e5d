using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>What a member does in one status. A test compares the rows with Host/README.md.</summary>
internal sealed record StatusRules(
    MemberStatus Status, bool Votes, bool Leads, KeyService Keys, bool SendsSnapshots, bool IsReady)
{
    private static readonly StatusRules[] Table =
    [
        new(MemberStatus.Unconfirmed, false, false, KeyService.OnceReady, false, false),
        new(MemberStatus.TakingOver, true, true, KeyService.None, true, false) { Refusal = MemberRefusals.TakingOver },
        new(MemberStatus.Starting, true, true, KeyService.OnceReady, true, false),
        new(MemberStatus.Repairing, true, false, KeyService.None, false, false) { Refusal = MemberRefusals.Repairing },
        new(MemberStatus.Serving, true, true, KeyService.All, true, true),
        new(MemberStatus.Divergent, true, false, KeyService.None, false, false)
        {
            Refusal = MemberRefusals.Divergent,
            KeepsOwnData = true,
        },
        new(MemberStatus.DataLost, false, false, KeyService.None, false, false),
        new(MemberStatus.DirectoryLost, false, false, KeyService.SerializableReads, false, false)
        {
            Refusal = MemberRefusals.DirectoryGone,
            Problem = "the data directory was deleted or replaced; see the member's log",
        },
        new(MemberStatus.Removed, false, false, KeyService.None, false, false),
        new(MemberStatus.Stopping, false, false, KeyService.None, false, false),
    ];

    /// <summary>The row of a repair, with a refusal that says why an intact database is being replaced.</summary>
    public static StatusRules RepairingDivergence =>
        Of(MemberStatus.Repairing) with { Refusal = MemberRefusals.Divergent };

    /// <summary>The error for refused calls if the member keeps running in this status, or else null.</summary>
    public string? Refusal { get; private init; }

    /// <summary>The sentence with which health checks fail because of this status, or null.</summary>
    public string? Problem { get; private init; }

    /// <summary>
    /// Whether the member's data may be the only copy of some writes. It then takes no snapshot from its leader, and
    /// an operator can still use it to inspect and change the cluster.
    /// </summary>
    public bool KeepsOwnData { get; private init; }

    public static StatusRules Of(MemberStatus status) => Table.Single(row => row.Status == status);
}
