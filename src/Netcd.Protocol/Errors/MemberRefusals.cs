namespace Netcd.Protocol.Errors;

/// <summary>
/// The messages with which a member rejects a call unread, so that even a write can go to another member. Released
/// clients compare them, so they must never be reworded.
/// </summary>
internal static class MemberRefusals
{
    public const string Repairing = "etcdserver: the member is repairing its database";

    public const string Divergent =
        "etcdserver: the member has different keys than other members; run etcdctl doctor";

    public const string DirectoryGone =
        "etcdserver: the member's data directory was deleted or replaced; see the member's log";

    public const string NoLeader = "etcdserver: no leader at this member, so the request was not processed";

    public const string TakingOver = "etcdserver: the member is taking over from lost members; see the member's log";

    public const string StalledDisk = "etcdserver: the member's disk has stalled";

    /// <summary>
    /// etcd's Go client repeats a write only after this message, which gRPC once gave for a call that it had not sent.
    /// </summary>
    public const string Unsent = "there is no connection available";

    /// <summary>Returns whether a message names a fault that the other members probably do not have.</summary>
    public static bool IsOwnFault(string message) =>
        message is Repairing or Divergent or DirectoryGone or TakingOver or StalledDisk;
}
