using Netcd.Core.Bootstrap;

namespace Netcd.Core.Host;

/// <summary>A row of <see cref="StartGuards"/>. The check that it sets determines when it runs.</summary>
/// <param name="Name">The name in the log.</param>
/// <param name="Evidence">What the guard must have seen to act.</param>
/// <param name="Harm">What would happen without it.</param>
internal sealed record StartGuard(string Name, string Evidence, string Harm)
{
    /// <summary>Runs on the inspected files, before anything is written.</summary>
    public Func<FileCheck, Exception?>? Files { get; init; }

    /// <summary>Runs before a member without data bootstraps a cluster.</summary>
    public Func<NewClusterCheck, Task<string?>>? NewCluster { get; init; }

    /// <summary>Runs before the member opens its peer port.</summary>
    public Func<EtcdMember, CancellationToken, Task<string?>>? BeforePeers { get; init; }

    /// <summary>Runs before the member replays its log and takes part in Raft.</summary>
    public Func<EtcdMember, CancellationToken, Task<string?>>? BeforeRaft { get; init; }

    /// <summary>Runs when the member has caught up, before it serves clients.</summary>
    public Func<EtcdMember, CancellationToken, Task<string?>>? BeforeClients { get; init; }
}
