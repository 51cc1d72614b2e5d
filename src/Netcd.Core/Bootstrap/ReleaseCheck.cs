using Netcd.Core.Membership;
using Netcd.Core.Runtime.Versions;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Membership;
using Netcd.Raft;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Determines before startup which cluster versions a replay of the log passes through. They decide which version the
/// member emulates and whether it may run at all.
/// </summary>
internal sealed class ReleaseCheck
{
    private readonly List<(EtcdVersion? Cluster, DowngradeInfo Downgrade, bool IsCommitted)> _states = [];
    private readonly bool _hasNewForm;
    private readonly bool _hasOldForm;

    /// <summary>Follows cluster version and downgrade state through the log, as the replay will.</summary>
    /// <param name="start">The cluster version and the downgrade state before the first entry.</param>
    /// <param name="entries">The entries to replay.</param>
    /// <param name="committed">Index up to which it is known to be committed, so that the replay will apply it.</param>
    public ReleaseCheck(MembershipView start, ReadOnlySpan<Entry> entries, ulong committed)
    {
        EtcdVersion? version = start.ClusterVersion;
        DowngradeInfo downgrade = start.Downgrade;
        _states.Add((version, downgrade, true));
        foreach (ref readonly Entry entry in entries)
        {
            if (entry.Type != EntryType.Normal)
            {
                continue;
            }

            if (InternalRequestView.TryParse(entry.Data.Span, out InternalRequestView request))
            {
                _hasNewForm |=
                    request.Kind is InternalRequestKind.ClusterVersionSet or InternalRequestKind.ClusterMemberAttrSet;
                if (request.Kind == InternalRequestKind.DowngradeInfoSet)
                {
                    DowngradeInfoSetRequest info = DowngradeInfoSetRequest.Parser.ParseFrom(request.Body);
                    downgrade = new DowngradeInfo(info.Enabled, info.Ver);
                }
                else if (request.Kind == InternalRequestKind.ClusterVersionSet)
                {
                    version = EtcdVersion.Parse(ClusterVersionSetRequest.Parser.ParseFrom(request.Body).Ver);
                    FirstVersionIndex = Math.Min(FirstVersionIndex, entry.Index);
                    _states.Add((version, downgrade, entry.Index <= committed));
                }
            }
            else if (V2RequestCodec.TryDecode(entry.Data.Span, out V2Request? v2) && v2 is { Method: V2Request.Put, Path: MembershipPaths.Version })
            {
                version = EtcdVersion.Parse(v2.Value);
                FirstVersionIndex = Math.Min(FirstVersionIndex, entry.Index);
                _hasOldForm = true;
                _states.Add((version, downgrade, entry.Index <= committed));
            }
        }
    }

    /// <summary>The highest cluster version in the log, which the member must support, or null.</summary>
    /// <remarks>
    /// Entries that are not known to be committed count too. A member that stopped at a newer cluster version may not
    /// have stored the commit index, and would stop there again at every start.
    /// </remarks>
    public EtcdVersion? Highest => _states.Max(static state => state.Cluster);

    /// <summary>The index of the first entry that sets the cluster version, or the maximum if there is none.</summary>
    public ulong FirstVersionIndex { get; } = ulong.MaxValue;

    /// <summary>Returns the version that the member follows, or null if it chooses as in a new cluster.</summary>
    /// <remarks>
    /// The cluster version 3.0 only means that a member has been absent since the bootstrap. The member then keeps the
    /// version that it had. If that was not recorded, the form of the entries tells etcd 3.5 from later versions.
    /// </remarks>
    public EtcdVersion? VersionToFollow(StoredDatabase database)
    {
        EtcdVersion? stored = database.Membership.ClusterVersion;
        return (Highest ?? stored) != EtcdVersion.MinCluster ? Highest ?? stored
            : stored > EtcdVersion.MinCluster ? stored
            : database.Emulated?.Line ?? (_hasNewForm && !_hasOldForm ? null : EtcdRelease.V35.Line);
    }

    /// <summary>Returns the refusal of a version that is older than the cluster and could not replay the log.</summary>
    public IncompatibleClusterException? FindIncompatibility(EtcdRelease release) => _states
        .Where(static state => state.IsCommitted)
        .Select(state => ClusterVersionRules.Incompatibility(release, state.Cluster, state.Downgrade))
        .FirstOrDefault(static reason => reason is not null) is { } first ? new(first) : null;
}
