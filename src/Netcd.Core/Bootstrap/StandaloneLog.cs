using Netcd.Core.State.Membership;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The conf changes with which <c>--force-new-cluster</c> or a takeover makes this member a voter and removes others.
/// They count as committed.
/// </summary>
internal static class StandaloneLog
{
    private const string UnknownPeerUrl = "http://localhost:2380";

    /// <summary>Makes the entries to add.</summary>
    /// <param name="committed">The committed entries behind the snapshot.</param>
    /// <param name="snapshot">Configuration of the snapshot.</param>
    /// <param name="self">This member.</param>
    /// <param name="term">Their term.</param>
    /// <param name="commit">Index of the last committed entry.</param>
    /// <param name="log">Told what is removed.</param>
    /// <param name="lost">The members to remove, or null for all others.</param>
    public static Entry[] Additions(
        ReadOnlySpan<Entry> committed, ConfState snapshot, ulong self, ulong term, ulong commit, ILog log,
        IReadOnlySet<ulong>? lost = null)
    {
        var before = new LogConfiguration(snapshot, committed);
        var changes = new List<MembershipChange>();
        if (before.Learners.Contains(self))
        {
            changes.Add(MembershipChange.Promote(self));
        }
        else if (!before.Voters.Contains(self))
        {
            changes.Add(MembershipChange.Add(new Member { Id = self, PeerUrls = [UnknownPeerUrl] }));
        }

        IEnumerable<ulong> others = before.Voters.Concat(before.Learners).Where(id => id != self);
        foreach (ulong id in others.Where(id => lost?.Contains(id) != false).Order())
        {
            log.Info("removing member to form a new cluster", [("removed-member-id", MemberIds.ToText(id))]);
            changes.Add(MembershipChange.Remove(id));
        }

        return [.. changes.Select((change, i) => new Entry { Type = EntryType.ConfChange, Term = term, Index = commit + 1 + (ulong)i, Data = Encode(change) })];
    }

    private static byte[] Encode(MembershipChange change) => RaftCodec.Encode(change.ToConfChange(0));
}
