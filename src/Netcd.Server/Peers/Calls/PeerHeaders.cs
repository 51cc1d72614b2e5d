using System.Net.Http.Headers;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;

namespace Netcd.Server.Peers.Calls;

/// <summary>Headers of the peer protocol; names as Go writes them.</summary>
internal static class PeerHeaders
{
    /// <summary>Cluster of the sender, in hex.</summary>
    public const string ClusterId = "X-Etcd-Cluster-Id";

    /// <summary>Id of the sender, in hex.</summary>
    public const string ServerFrom = "X-Server-From";

    /// <summary>Release of the sender.</summary>
    public const string ServerVersion = "X-Server-Version";

    /// <summary>Present if the sender is netcd, which applies TTL updates of v2 directories, unlike etcd.</summary>
    public const string V2DirectoryUpdates = "X-Netcd-V2-Directory-Updates";

    /// <summary>Present if the sender can apply entries by the rules of the cluster version, as since 0.5.</summary>
    public const string ApplyRules = "X-Netcd-Apply-Rules";

    /// <summary>The newest form of the entry that raises the revision, of those that the sender applies.</summary>
    public const string Raises = "X-Netcd-Raises";

    /// <summary>The form of that entry since 0.11, which leaves a record. Release 0.10 sends 1.</summary>
    internal const int RaiseForm = 2;

    /// <summary>Oldest cluster version that the sender speaks with.</summary>
    public const string MinClusterVersion = "X-Min-Cluster-Version";

    /// <summary>Peer URLs of the sender, separated by commas.</summary>
    public const string PeerUrls = "X-Peerurls";

    /// <summary>Id of the member that a stream is asked of, in hex.</summary>
    public const string RaftTo = "X-Raft-To";

    /// <summary>The sender's bootstrap ID in hex. Only netcd sends it.</summary>
    public const string BootstrapId = "X-Netcd-Bootstrap-Id";

    /// <summary>The <see cref="PeerMembers.BackupPosition"/> of a member list. Only netcd sends it.</summary>
    internal const string BackupPosition = "X-Netcd-Backup-Position";

    /// <summary>The digest of users and roles. Release 0.9 sends one that is not comparable, by another name.</summary>
    internal const string AccessDigest = "X-Netcd-Effective-Access";

    /// <summary>The <see cref="PeerStanding"/> of a member list, unless it is settled. Only netcd sends it.</summary>
    public const string Standing = "X-Netcd-Standing";

    /// <summary>Is present if <see cref="PeerMembers.HasCommitted"/> is set. Only netcd sends it.</summary>
    internal const string Committed = "X-Netcd-Committed";

    /// <summary>The <see cref="PeerMembers.HasData"/> of a member list. Only netcd sends it.</summary>
    internal const string HasData = "X-Netcd-Has-Data";

    /// <summary>The <see cref="PeerMembers.Origin"/> of a member list, in hexadecimal. Only netcd sends it.</summary>
    internal const string Origin = "X-Netcd-Origin";

    /// <summary>The <see cref="PeerMembers.Started"/> of a member list. Only netcd sends it.</summary>
    internal const string Started = "X-Netcd-Started";

    /// <summary>The <see cref="TakeoverReport"/> that accompanies a member list. Only netcd sends it.</summary>
    internal const string Takeover = "X-Netcd-Takeover";

    /// <summary>Lets a server recognize a request that it has sent to its own peer URL.</summary>
    internal const string Instance = "X-Netcd-Instance";

    /// <summary>Says who sends a raft request.</summary>
    public static void AddSender(HttpRequestHeaders headers, IPeerHandler sender)
    {
        headers.TryAddWithoutValidation(ServerFrom, MemberIds.ToText(sender.MemberId));
        headers.TryAddWithoutValidation(ServerVersion, sender.Versions.Server);
        headers.TryAddWithoutValidation(V2DirectoryUpdates, "1");
        headers.TryAddWithoutValidation(ApplyRules, "1");
        headers.TryAddWithoutValidation(Raises, $"{RaiseForm}");
        headers.TryAddWithoutValidation(MinClusterVersion, EtcdVersion.MinCluster.ToString());
        headers.TryAddWithoutValidation(ClusterId, MemberIds.ToText(sender.ClusterId));
        headers.TryAddWithoutValidation(PeerUrls, string.Join(',', sender.PeerUrls));
        if (sender.BootstrapId is not 0 and var bootstrap)
        {
            headers.TryAddWithoutValidation(BootstrapId, MemberIds.ToText(bootstrap));
        }
    }
}
