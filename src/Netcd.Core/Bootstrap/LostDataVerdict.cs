using Netcd.Core.State.Membership;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>The content of <c>member/lost-data</c>: the cluster knew this member before it had this data.</summary>
/// <param name="Owner">The member ID that must not be used, and its cluster.</param>
/// <param name="HasActed">Whether Raft had already started, so that the WAL may hold acknowledged writes.</param>
/// <param name="PeerUrls">The peer URLs of the other members, which the flags may not list.</param>
internal sealed record LostDataVerdict(WalMetadata Owner, bool HasActed, string[] PeerUrls)
{
    private const string Acted = "acted";

    /// <summary>Reads a marker. Returns null if there is no verdict.</summary>
    public static LostDataVerdict? Parse(string[] lines) =>
        lines is [var cluster, var member, var state, .. var urls]
        && MemberIds.TryParse(cluster, out ulong clusterId)
        && MemberIds.TryParse(member, out ulong memberId)
            ? new LostDataVerdict(new WalMetadata(memberId, clusterId), state == Acted, urls)
            : null;

    /// <summary>Records a removal, so that <c>--auto-join</c> gives a member that knows another one a new ID.</summary>
    public static void MarkRemoved(
        Markers markers, WalMetadata owner, IEnumerable<Member> members, MemberOptions options)
    {
        if (members.SelectMany(static member => member.PeerUrls).Except(options.PeerUrls).ToArray() is [_, ..] urls)
        {
            markers.Write(Marker.Removed, new LostDataVerdict(owner, HasActed: false, urls).ToLines());
        }
    }

    public string[] ToLines() =>
        [MemberIds.ToText(Owner.ClusterId), MemberIds.ToText(Owner.NodeId), HasActed ? Acted : "held", .. PeerUrls];

    /// <summary>Returns the error with which the member stops or refuses to start.</summary>
    public string Explain(MemberOptions options)
    {
        string path = $"{options.DataDirectory}/member/lost-data";
        string remedy = HasActed
            ? "It ran without its data in the meantime, so it may hold writes that its cluster lacks. "
                + $"If this directory is the right one, stop the members at {string.Join(',', PeerUrls)} and delete "
                + $"{path}. Otherwise, {RecoveryAdvice.MoveAside}"
            : options.AutoRejoin
                ? "With --auto-rejoin, the member requests this replacement itself if it starts while the other "
                  + "members are running"
            : $"If you are bootstrapping a new cluster, stop the members of the old one and delete {path}";
        return $"{RecoveryAdvice.AlreadyBootstrapped(Owner.NodeId)}. {remedy}";
    }
}
