namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>The kinds of calls that a member serves or refuses separately. Each call is of one kind.</summary>
[Flags]
internal enum ClientCalls
{
    None = 0,

    /// <summary>The status, the serializable member list, a snapshot and the calls of <c>doctor</c>.</summary>
    Rescue = 1,

    /// <summary>Serializable ranges and transactions, and the list of leases.</summary>
    LocalReads = 2,

    /// <summary>Hashes and defragmentation.</summary>
    LocalMaintenance = 4,

    /// <summary>The gRPC health service.</summary>
    Health = 8,

    /// <summary>Changes of the membership, alarms and the other maintenance calls that need a leader.</summary>
    Management = 16,

    Logins = 32,

    /// <summary>Everything else: writes, linearizable reads, watches, leases, locks and users.</summary>
    Keys = 64,

    /// <summary>The calls that need no leader.</summary>
    WithoutLeader = Rescue | LocalReads | LocalMaintenance | Health,

    All = WithoutLeader | Management | Logins | Keys,
}
