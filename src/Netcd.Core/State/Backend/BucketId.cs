namespace Netcd.Core.State.Backend;

/// <summary>The buckets of the backend database, in the order of their names. Backups store these numbers.</summary>
internal enum BucketId
{
    /// <summary><c>alarm</c>.</summary>
    Alarm,

    /// <summary><c>auth</c>.</summary>
    Auth,

    /// <summary><c>authRoles</c>.</summary>
    AuthRoles,

    /// <summary><c>authUsers</c>.</summary>
    AuthUsers,

    /// <summary><c>cluster</c>.</summary>
    Cluster,

    /// <summary><c>key</c>, which maps revisions to encoded KeyValues. Only the MVCC store writes it.</summary>
    Key,

    /// <summary><c>lease</c>.</summary>
    Lease,

    /// <summary><c>members</c>.</summary>
    Members,

    /// <summary><c>members_removed</c>.</summary>
    MembersRemoved,

    /// <summary><c>meta</c>.</summary>
    Meta,
}
