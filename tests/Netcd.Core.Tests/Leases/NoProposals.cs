using Netcd.Core.State.Leases;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Leases;

/// <summary>The log of a member that takes nothing.</summary>
internal sealed class NoProposals : ILeaseProposer
{
    public static readonly NoProposals Instance = new();

    public ValueTask<bool> RevokeExpiredAsync(long leaseId) => new(false);

    public ValueTask<bool> CheckpointAsync(LeaseCheckpointRequest request) => new(false);
}
