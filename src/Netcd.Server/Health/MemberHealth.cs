using Netcd.Core.Api;
using Netcd.Core.State.Alarms;
using Netcd.Protocol.Errors;

namespace Netcd.Server.Health;

/// <summary>The health of a real member.</summary>
internal sealed class MemberHealth(ClusterApi cluster, MaintenanceApi maintenance) : IMemberHealth
{
    /// <inheritdoc/>
    public bool HasLeader => cluster.HasLeader;

    /// <inheritdoc/>
    public bool IsLearner => cluster.IsLearner;

    /// <inheritdoc/>
    public IReadOnlyList<AlarmRecord> Alarms => maintenance.Alarms;

    /// <inheritdoc/>
    string? IMemberHealth.DiskStall => cluster.Disk.Cause;

    /// <inheritdoc/>
    string? IMemberHealth.Damage => maintenance.Damage;

    /// <inheritdoc/>
    string? IMemberHealth.Divergence => maintenance.Divergence;

    /// <inheritdoc/>
    ValueTask IMemberHealth.WaitForElectionAsync() => cluster.WaitForElectionAsync();

    /// <inheritdoc/>
    public async ValueTask<string?> ReadAsync(bool isSerializable)
    {
        // A serializable read also serves liveness probes, and a restart would help none of these faults.
        if (!isSerializable && (!await cluster.Search.WaitAsync() || cluster.Service.Refusal is not null))
        {
            return cluster.Service.Refusal ?? MemberRefusals.NoLeader;
        }

        EtcdError error = await maintenance.TryReadAsync(isSerializable);
        return error == EtcdError.None ? null : error.Message();
    }

    public bool IsStarting => false;
}
