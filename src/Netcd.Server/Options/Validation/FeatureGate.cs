using Netcd.Core.Membership;
using Netcd.Server.Hosting;

namespace Netcd.Server.Options.Validation;

/// <summary>A switch of <c>--feature-gates</c>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Stage"><see cref="Alpha"/> or <see cref="Beta"/>.</param>
/// <param name="Since">The first etcd version that has it.</param>
/// <param name="IsOn">Returns whether it is enabled in a server that emulates that version or a later one.</param>
internal sealed record FeatureGate(string Name, string Stage, EtcdRelease Since, Func<EtcdOptions, bool> IsOn)
{
    /// <summary>The stage of a gate that is disabled by default.</summary>
    public const string Alpha = "ALPHA";

    /// <summary>The stage of a gate that is enabled by default.</summary>
    public const string Beta = "BETA";

    /// <summary>All gates except the groups <c>AllAlpha</c> and <c>AllBeta</c>.</summary>
    public static readonly IReadOnlyList<FeatureGate> All =
    [
        new("CompactHashCheck", Alpha, EtcdRelease.V36, static o => o.Corruption.CompactHashCheck),
        new("FastLeaseKeepAlive", Beta, EtcdRelease.V37, static o => o.Member.FastLeaseKeepAlive ?? true),
        new("InitialCorruptCheck", Alpha, EtcdRelease.V36, static o => o.Corruption.InitialCheck),
        new("LeaseCheckpoint", Alpha, EtcdRelease.V36, static o => o.Leases.Checkpoint),
        new("LeaseCheckpointPersist", Alpha, EtcdRelease.V36, static o => o.Leases.CheckpointPersist),
        new("PriorityRequest", Alpha, EtcdRelease.V37, static o => o.Member.PriorityRequest),
        new("SetMemberLocalAddr", Alpha, EtcdRelease.V36, static o => o.Cluster.SetMemberLocalAddress),
        new("StopGRPCServiceOnDefrag", Alpha, EtcdRelease.V36, static o => o.Storage.StopGrpcOnDefrag),
        new("TxnModeWriteWithSharedBuffer", Beta, EtcdRelease.V36, static _ => true), // Reads inside transactions never copy.
    ];
}
