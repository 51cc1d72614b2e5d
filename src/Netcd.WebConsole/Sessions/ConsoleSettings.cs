using Netcd.Client;
using Netcd.Diagnosis.Sources;
using Netcd.WebConsole.Cluster;

namespace Netcd.WebConsole.Sessions;

/// <summary>What a console stands in front of.</summary>
/// <param name="Client">Settings of clients for the cluster; their user is who looks without having signed in.</param>
internal sealed record ConsoleSettings(EtcdClientOptions Client)
{
    /// <summary>Where the members are; null: each viewer asks for them with their own rights.</summary>
    public IClusterSource? Source { get; init; }

    /// <summary>Makes a client for the user that a certificate names; null: certificates name nobody.</summary>
    public Func<string, EtcdClient>? ClientOfCertificate { get; init; }

    /// <summary>What only a member of netcd knows; null: the console stands in front of another server.</summary>
    public IMemberInsight? Insight { get; init; }

    /// <summary>Whether every change is refused.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>How to get a console that is not read-only.</summary>
    public string RemedyOfReadOnly { get; init; } = "";

    /// <summary>Release of etcd that the server stands for; empty: it is asked.</summary>
    public string Version { get; init; } = "";

    /// <summary>Release of netcd; null: another server.</summary>
    public string? Netcd { get; init; }

    /// <summary>Id of the cluster, hexadecimal; empty: it is asked for.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>The server's limit for the size of a request, or null if it is unknown.</summary>
    public ulong? MaxRequestBytes { get; init; }

    /// <summary>Canceled when the server begins to stop, which ends the responses that have no end.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>Time.</summary>
    public TimeProvider Clock => Client.Clock;
}
