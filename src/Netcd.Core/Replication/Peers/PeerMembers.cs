using System.Collections.Immutable;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Replication.Peers;

/// <summary>The cluster as one of its members knows it.</summary>
/// <param name="ClusterId">Its id.</param>
/// <param name="Members">Its members, in any order.</param>
internal sealed record PeerMembers(ulong ClusterId, ImmutableArray<Member> Members)
{
    /// <summary>The oldest revision that an <c>etcdctl backup</c> needs from the member, or null for none.</summary>
    internal long? BackupPosition { get; init; }

    /// <summary>How far <see cref="Members"/> can be trusted.</summary>
    public PeerStanding Standing { get; init; }

    /// <summary>Whether the member knows that an entry from a leader was committed. etcd does not tell.</summary>
    public bool HasCommitted { get; init; }

    /// <summary>Whether the member has keys or users, or null if it does not say, as etcd does not.</summary>
    public bool? HasData { get; init; }

    /// <summary>
    /// Identifies the keys, leases and users with which an initial member has begun: 0 after a bootstrap, and a hash
    /// after a restore. It is null for other members, for etcd, and after a restart with entries from a leader.
    /// </summary>
    public ulong? Origin { get; init; }

    /// <summary>Those of <see cref="Members"/> that have started, although their attributes do not show it.</summary>
    public ImmutableSortedSet<ulong> Started { get; init; } = [];

    /// <summary>The member's part in a takeover, or null if it has none.</summary>
    internal TakeoverReport? Takeover { get; init; }
}
