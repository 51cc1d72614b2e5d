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
}
