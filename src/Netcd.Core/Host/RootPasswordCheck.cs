using Netcd.Core.Bootstrap;

namespace Netcd.Core.Host;

/// <summary>The guard of a root password variable that does not fit a cluster without authentication.</summary>
internal static class RootPasswordCheck
{
    /// <summary>Returns why a member must not serve a cluster that has no authentication, or null.</summary>
    /// <param name="password">The member's variable.</param>
    /// <param name="isNew">Whether this member is bootstrapping the cluster, and no client has written to it.</param>
    public static string? RefusalOfOpenCluster(RootPasswordUse password, bool isNew) => (password, isNew) switch
    {
        (RootPasswordUse.Missing, true) =>
            "the user root has no password, so any client could read and change all keys. Set ETCD_ROOT_PASSWORD "
            + "or ETCD_ROOT_PASSWORD_FILE, or accept this with ALLOW_NONE_AUTHENTICATION=yes",
        (RootPasswordUse.Given, false) =>
            "ETCD_ROOT_PASSWORD or ETCD_ROOT_PASSWORD_FILE is set, but authentication is disabled in this existing "
            + "cluster, and enabling it would lock out the clients of all members. Remove the variable, which etcd "
            + "ignores. To require authentication, then run `etcdctl user add root` and `etcdctl auth enable`",
        _ => null,
    };

    /// <summary>Returns the refusal of a member that has caught up with its cluster, or null.</summary>
    public static string? FindRefusal(EtcdMember member)
    {
        // An initial member that starts late may find the others in use. That is read first, because a write can also
        // follow the moment at which another member enables authentication.
        bool isNew = member.Environment.Files.Markers.Has(Marker.RootPending) && member.Store.CurrentRevision <= 1
            && member.Lessor.Count == 0 && !member.V2.Store.View.HoldsKeys;
        return member.Auth.View.IsEnabled ? null : RefusalOfOpenCluster(member.Environment.Options.RootPassword, isNew);
    }
}
