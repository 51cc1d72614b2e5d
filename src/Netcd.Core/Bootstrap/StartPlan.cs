using System.Text.Json;
using Netcd.Core.Membership;

namespace Netcd.Core.Bootstrap;

/// <summary>What a start does, according to its guards and to <see cref="StartDecision"/>.</summary>
/// <param name="Kind">What to do.</param>
/// <param name="Cause">The refusal with its remedy, or the damage that the plan deals with.</param>
internal sealed record StartPlan(StartKind Kind, Exception? Cause = null)
{
    /// <summary>The name in the log and in the output of <c>etcd check</c>.</summary>
    public string Name => JsonNamingPolicy.KebabCaseLower.ConvertName(Kind.ToString());

    /// <summary>The name of the guard that has objected, or null.</summary>
    public string? Guard { get; init; }

    /// <summary>Whether the peers must be asked first. Their responses lead to a new inspection.</summary>
    public bool AsksPeers { get; init; }

    /// <summary>The cluster of a first start, if it is known.</summary>
    public FormedCluster? Cluster { get; init; }

    /// <summary>The etcd version that a member with data emulates.</summary>
    public EtcdRelease? Release { get; init; }

    /// <summary>Whether a repair is allowed, and the log names another voter that could send a database.</summary>
    public bool CanBeRepaired { get; init; }

    /// <summary>Whether the database has its cluster version from before the WAL.</summary>
    public bool InheritsVersion { get; init; }

    /// <summary>What the operator should know about this start.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
