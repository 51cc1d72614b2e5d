namespace Netcd.Core.Replication.Peers;

/// <summary>How far the member list that a member reports can be trusted.</summary>
internal enum PeerStanding
{
    /// <summary>The list reflects the member's data. Upstream etcd and earlier releases always count as this.</summary>
    Settled,

    /// <summary>The member started without data and has not caught up, so it cannot know who ran before.</summary>
    Empty,

    /// <summary>The member is still replaying its WAL, so the list is incomplete.</summary>
    Replaying,
}
