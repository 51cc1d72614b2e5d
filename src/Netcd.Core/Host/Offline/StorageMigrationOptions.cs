using Netcd.Core.Membership;

namespace Netcd.Core.Host.Offline;

/// <summary>What to migrate, and to what.</summary>
internal sealed record StorageMigrationOptions
{
    /// <summary>The data directory.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Its log; empty: inside it.</summary>
    public string WalDirectory { get; init; } = "";

    /// <summary>The release.</summary>
    public required EtcdVersion Target { get; init; }

    /// <summary>Sets the version also when the log holds what that release does not know, or when there is no way between the versions.</summary>
    public bool Force { get; init; }

    /// <summary>The operator has seen etcd 3.7 stop at an entry of this log: so it was committed, even if the log does not say so.</summary>
    public bool AssumesCommitted { get; init; }
}
