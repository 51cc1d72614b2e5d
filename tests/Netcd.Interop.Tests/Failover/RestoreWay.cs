namespace Netcd.Interop.Tests.Failover;

/// <summary>A way in which a cluster continues from data that lacks acknowledged writes.</summary>
public enum RestoreWay
{
    /// <summary><c>snapshot restore</c> of a saved snapshot.</summary>
    Snapshot,

    /// <summary><c>snapshot restore</c> of a member's database, with its WAL.</summary>
    Database,

    /// <summary><c>recover</c> from the directory of one member of three.</summary>
    Recover,

    /// <summary><c>restore</c> of a continuous backup.</summary>
    Backup,

    /// <summary><c>--force-new-cluster</c> at a member that lags.</summary>
    Force,

    /// <summary>A takeover by a member that lags.</summary>
    Takeover,
}
