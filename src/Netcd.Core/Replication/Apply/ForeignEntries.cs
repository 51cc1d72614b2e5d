using Netcd.Core.Membership;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Tracks entries on which another etcd version would crash when it replays this log. A snapshot must cover them, so
/// that such a server can take over the data directory. Apply loop only.
/// </summary>
/// <param name="membership">Provides the cluster version.</param>
/// <param name="unseen">
/// The index of the last entry that this member does not replay because it starts from its database without a .snap
/// file, or 0.
/// </param>
internal sealed class ForeignEntries(ClusterMembership membership, ulong unseen)
{
    private static readonly EtcdVersion FirstWithoutOldForm = EtcdVersion.Cluster(3, 5);

    private ulong _announced;
    private ulong _unrepeatable;
    private ulong _raised;
    private ulong _lowered = unseen;

    /// <summary>The index of the last entry that a snapshot must cover now, or 0 if there is none.</summary>
    /// <remarks>
    /// Old-style announcements are ignored while the cluster can have 3.4 members, because more of them keep arriving.
    /// </remarks>
    public ulong Last => Math.Max(
        Math.Max(_unrepeatable, _raised),
        _announced > _lowered && membership.View.ClusterVersion >= FirstWithoutOldForm ? _announced : _lowered);

    /// <summary>Whether a member that replays the log from its start could reach other results. Thread-safe.</summary>
    internal bool HasUnrepeatable => Volatile.Read(ref _unrepeatable) > 0;

    /// <summary>Records that the log alone does not determine the results of the entries up to an index.</summary>
    internal void OnUnrepeatable(ulong index) => Volatile.Write(ref _unrepeatable, index);

    /// <summary>Records a raise of the revision, which etcd and earlier releases would skip.</summary>
    public void OnRaise(ulong index) => _raised = index;

    /// <summary>Records a member or cluster update in the v2 form, on which etcd 3.7 crashes.</summary>
    public void OnOldAnnouncement(ulong index) => _announced = index;

    /// <summary>
    /// Records that the cluster version was lowered. Earlier entries name a version that an older server rejects.
    /// </summary>
    public void OnLowered(ulong index) => _lowered = index;

    /// <summary>Returns whether an older server can replay the log after the given snapshot index.</summary>
    public bool IsLoweredBefore(ulong snapshot) => _lowered <= snapshot;
}
