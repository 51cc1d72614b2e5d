using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Alarms;
using Netcd.Protocol.Errors;

namespace Netcd.Server.Health;

/// <summary>The health of a real member.</summary>
internal sealed class MemberHealth(ClusterApi cluster, MaintenanceApi maintenance, MemberFitness fitness)
    : IMemberHealth
{
    /// <inheritdoc/>
    public bool IsStarting => false;

    /// <inheritdoc/>
    public bool HasLeader => cluster.HasLeader;

    /// <inheritdoc/>
    public bool IsLearner => fitness.Conditions.IsLearner;

    /// <inheritdoc/>
    public IReadOnlyList<AlarmRecord> Alarms => maintenance.Alarms;

    /// <inheritdoc/>
    public string? DiskStall => fitness.Conditions.DiskStall;

    /// <inheritdoc/>
    public string? Damage => fitness.Damage;

    /// <inheritdoc/>
    public string? Divergence => fitness.Divergence;

    /// <inheritdoc/>
    public ValueTask WaitForElectionAsync() => cluster.WaitForElectionAsync();

    /// <inheritdoc/>
    public async ValueTask<string?> ReadAsync(bool isSerializable)
    {
        // A serializable read also serves liveness probes, and a restart would help none of these faults.
        if (!isSerializable && (!await cluster.Search.WaitAsync() || fitness.Service.Refusal is not null))
        {
            return fitness.Service.Refusal ?? MemberRefusals.NoLeader;
        }

        EtcdError error = await maintenance.TryReadAsync(isSerializable);
        return error == EtcdError.None ? null : error.Message();
    }
}
