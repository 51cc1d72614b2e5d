using Netcd.Client;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Sources;

/// <summary>Finds the members of the cluster that a console shows. Thread-safe.</summary>
internal interface IClusterSource
{
    /// <summary>The members, as far as this side knows them without a quorum.</summary>
    /// <exception cref="Netcd.Rpc.RpcException">Nobody tells.</exception>
    Task<IReadOnlyList<Member>> ListAsync(CancellationToken cancellation);

    /// <summary>Settings of a client that talks to one member and no other; null: there is no way to it, for it has not started yet.</summary>
    EtcdClientOptions? SettingsOf(Member member);

    /// <summary>What a member tells of itself without a call; null: it has to be called.</summary>
    StatusResponse? StatusOf(Member member);

    /// <summary>The metrics page of a member.</summary>
    /// <exception cref="HttpRequestException">The member does not give it.</exception>
    /// <exception cref="OperationCanceledException">It takes too long, or the caller gave it up.</exception>
    Task<MetricsPage> ReadMetricsAsync(Member member, CancellationToken cancellation);
}
