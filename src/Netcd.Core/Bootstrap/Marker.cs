namespace Netcd.Core.Bootstrap;

/// <summary>A fact that a member keeps beside its WAL. The names are stored, in kebab case.</summary>
internal enum Marker
{
    // Operators delete these to overrule the member, so each has a file of its own.
    DivergenceRepair,
    Forced,
    HadBackup,
    LostData,
    Separate,
    TakeoverRefused,

    // These share one record. Up to netcd 0.9, each had a file too.
    BootstrapId,
    ContainedIn,
    Divergent,
    Keep,
    PendingRejoins,
    Removed,
    Repair,
    Restored,
    RevisionTimes,
    Takeover,
    TakeoverIndex,

    /// <summary>The member has bootstrapped with a root password setting, and authentication is not on yet.</summary>
    RootPending,

    /// <summary>The peers with another cluster's data, for which a member without a WAL is waiting.</summary>
    OtherCluster,
}
