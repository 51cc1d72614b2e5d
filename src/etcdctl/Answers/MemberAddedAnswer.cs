using Netcd.CommandLine.Output;
using Netcd.Core.Membership;
using Netcd.Etcdctl.Output;
using Netcd.Primitives;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Answers;

/// <summary>Answer of member add: for people with the environment that the new member is started with.</summary>
/// <param name="response">The response.</param>
/// <param name="name">Name of the new member.</param>
/// <param name="peerUrls">Its peer URLs, as given.</param>
internal sealed class MemberAddedAnswer(MemberAddResponse response, string name, string peerUrls) : MessageAnswer(response, MessageShapes.MemberAdd)
{
    /// <inheritdoc/>
    public override bool DependsOnRelease(OutputFormat format, PrintStyle style) => response.Member.IsLearner || base.DependsOnRelease(format, style);

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        IEnumerable<string> cluster = response.Members.SelectMany(member =>
            member.PeerURLs.Select(url => $"{(member.ID == response.Member.ID ? name : member.Name)}={url}"));
        string learner = response.Member.IsLearner && style.Release != EtcdRelease.V35 ? "as learner " : "";
        output.Line($"Member {Padded(response.Member.ID)} added {learner}to cluster {Padded(response.Header.ClusterId)}");
        output.Line("");
        output.Line(ShellText.Assignment("ETCD_NAME", name));
        output.Line(ShellText.Assignment("ETCD_INITIAL_CLUSTER", string.Join(',', cluster)));
        output.Line(ShellText.Assignment("ETCD_INITIAL_ADVERTISE_PEER_URLS", peerUrls));
        output.Line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style)
    {
        if (style.Hex && style.Release == EtcdRelease.Newest)
        {
            output.Line(HexMembers.Write(response.Header, response.Member, response.Members).Utf8);
            return;
        }

        base.WriteJson(output, style);
    }

    /// <summary>An id as wide as the widest.</summary>
    public static string Padded(ulong id) => $"{id:x}".PadLeft(16);
}
