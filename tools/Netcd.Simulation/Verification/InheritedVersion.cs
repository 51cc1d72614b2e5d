using Netcd.Core.Membership;

namespace Netcd.Simulation.Verification;

/// <summary>
/// The version that a restored cluster has inherited from its snapshot, and that an older member ignores. It is not in
/// the log, so the leader may replace it with a lower one without a downgrade. Once the log has raised the cluster to
/// that version again, the usual rules apply.
/// </summary>
internal sealed class InheritedVersion(EtcdVersion inherited)
{
    // A leader that knows no cluster version begins with the minimum.
    private readonly HashSet<EtcdVersion> _replacements = [EtcdVersion.MinCluster];
    private ulong _replacedAt = ulong.MaxValue;
    private ulong _regainedAt = ulong.MaxValue;

    /// <summary>Notes the version that an older member emulates, to which the cluster may fall.</summary>
    public void OnIgnoredBy(EtcdVersion older) => _replacements.Add(older);

    /// <summary>Notes the cluster version that a member has at an applied index.</summary>
    public void OnSeen(EtcdVersion version, ulong applied)
    {
        _replacedAt = version != inherited ? Math.Min(_replacedAt, applied) : _replacedAt;
        _regainedAt = version >= inherited && applied >= _replacedAt ? Math.Min(_regainedAt, applied) : _regainedAt;
    }

    /// <summary>Returns whether a member's cluster or storage version may fall without a downgrade.</summary>
    /// <param name="from">The version that the member had.</param>
    /// <param name="to">The version that it has now.</param>
    /// <param name="applied">The last applied index at which it was seen with the former.</param>
    public bool MayFall(EtcdVersion? from, EtcdVersion to, ulong applied) =>
        from == inherited && _replacements.Contains(to) && applied < _regainedAt;
}
