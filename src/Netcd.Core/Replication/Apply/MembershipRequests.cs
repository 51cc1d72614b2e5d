using Netcd.Core.Membership;
using Netcd.Core.Runtime.Versions;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Membership;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Applies the membership updates that etcd 3.6 and later propose as v3 requests: cluster version, member attributes
/// and downgrade state. Apply loop only.
/// </summary>
internal sealed class MembershipRequests(ClusterMembership membership, IBackendWriter backend)
{
    /// <summary>The cluster version, or null until it is decided.</summary>
    public EtcdVersion? ClusterVersion => membership.View.ClusterVersion;

    /// <summary>
    /// Returns whether this class handles a kind of request (fields 1300 to 1302 of <c>InternalRaftRequest</c>).
    /// </summary>
    public static bool Includes(InternalRequestKind kind) =>
        kind is InternalRequestKind.ClusterVersionSet or InternalRequestKind.ClusterMemberAttrSet or InternalRequestKind.DowngradeInfoSet;

    /// <summary>Applies a request to the membership in memory and in the backend.</summary>
    public void Apply(InternalRequestKind kind, ReadOnlySpan<byte> body) => Apply(kind, body, backend);

    /// <summary>
    /// Applies a request only in memory, which is rebuilt at startup. The backend already contains its effects.
    /// </summary>
    public void Replay(InternalRequestKind kind, ReadOnlySpan<byte> body) => Apply(kind, body, null);

    private void Apply(InternalRequestKind kind, ReadOnlySpan<byte> body, IBackendWriter? backend)
    {
        switch (kind)
        {
            case InternalRequestKind.ClusterVersionSet:
                membership.ApplyVersion(EtcdVersion.Parse(ClusterVersionSetRequest.Parser.ParseFrom(body).Ver), backend);
                break;
            case InternalRequestKind.ClusterMemberAttrSet:
                ClusterMemberAttrSetRequest attributes = ClusterMemberAttrSetRequest.Parser.ParseFrom(body);
                membership.ApplyAttributes(
                    attributes.MemberID,
                    new MemberAttributes(attributes.MemberAttributes.Name, [.. attributes.MemberAttributes.ClientUrls]),
                    backend);
                break;
            case InternalRequestKind.DowngradeInfoSet:
                DowngradeInfoSetRequest downgrade = DowngradeInfoSetRequest.Parser.ParseFrom(body);
                membership.ApplyDowngrade(new DowngradeInfo(downgrade.Enabled, downgrade.Ver), backend);
                break;
        }
    }
}
