namespace Netcd.Client.Connection;

/// <summary>What failover needs to know about gRPC methods.</summary>
internal static class MethodTraits
{
    public const string Login = "/etcdserverpb.Auth/Authenticate";

    private const string Maintenance = "/etcdserverpb.Maintenance/";

    /// <summary>Returns whether a call is a write or a login.</summary>
    public static bool NeedsQuorum(string path, Repeat repeat) =>
        path == Login || (repeat != Repeat.IfUnavailable && !IsLocal(path));

    /// <summary>Returns whether a method is known to be safe to repeat, whatever its request says.</summary>
    public static bool IsRepeatable(string path) => path is Login or "/etcdserverpb.KV/Range"
        or "/etcdserverpb.Cluster/MemberList" or "/etcdserverpb.Maintenance/Status" or "/v3electionpb.Election/Leader";

    // These calls act on one member, and must also work without a quorum. Alarms and downgrades go through Raft.
    private static bool IsLocal(string path) =>
        path is not (Maintenance + "Alarm" or Maintenance + "Downgrade")
        && (path.StartsWith(Maintenance, StringComparison.Ordinal)
            || path.StartsWith("/netcd.", StringComparison.Ordinal));
}
