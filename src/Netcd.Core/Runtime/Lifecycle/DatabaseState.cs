namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>What a member tells its peers about its database. The values travel in heartbeats.</summary>
internal enum DatabaseState
{
    /// <summary>No damage is known. This is also what etcd's messages say.</summary>
    Intact = 0,

    /// <summary>The member serves the part that is intact, and cannot send a snapshot.</summary>
    Damaged = 1,

    /// <summary>The member runs without a database and asks for a snapshot.</summary>
    Missing = 2,

    /// <summary>The member's keys differ from those of the majority.</summary>
    Divergent = 3,

    /// <summary>The member runs without a database, but has no room for a snapshot.</summary>
    MissingWithoutRoom = 4,
}
