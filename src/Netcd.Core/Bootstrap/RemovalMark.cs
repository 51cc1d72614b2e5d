using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Records that a member was removed, so that <c>--auto-join</c> gives it a new ID at startup.</summary>
internal sealed class RemovalMark(Markers markers, MemberOptions options, ILog log)
{
    /// <summary>Records durably that the data belongs to a removed member, unless it knows no other member.</summary>
    public void Mark(WalMetadata owner, IEnumerable<Member> members)
    {
        string[] urls = [.. members.SelectMany(static member => member.PeerUrls).Except(options.PeerUrls)];
        if (urls.Length > 0)
        {
            markers.Write(Marker.Removed, new LostDataVerdict(owner, HasActed: false, urls).ToLines());
        }
    }

    /// <summary>Records durably, and logs, that the data may be the only copy of acknowledged writes.</summary>
    public void Keep(string reason)
    {
        markers.Write(Marker.Keep, reason);
        log.Warn(
            $"keep the data of this removed member, because {reason}",
            [
                ("path", options.DataDirectory),
                ("to-read-it", $"etcdutl recover {ShellText.Path(options.DataDirectory)} --data-dir NEW"),
            ]);
    }
}
