using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Membership;
using Netcd.Raft;

namespace Netcd.Core.Tests.Bootstrap;

public sealed class ReleaseCheckTests
{
    private static readonly MembershipView At36 = MembershipView.Empty.With(clusterVersion: EtcdRelease.V36.Line);
    private static readonly Entry[] Rise = [new() { Index = 7, Term = 2, Data = RequestOf(EtcdRelease.Newest.Line) }];

    [Fact]
    public void A_rise_that_may_not_be_committed_counts_for_what_a_member_makes_itself()
    {
        var check = new ReleaseCheck(At36, Rise, committed: 6);

        Assert.Equal(EtcdRelease.Newest.Line, check.Highest);
        Assert.Null(check.FindIncompatibility(EtcdRelease.V36));
    }

    [Fact]
    public void A_rise_that_is_committed_refuses_older_releases()
    {
        var check = new ReleaseCheck(At36, Rise, committed: 7);

        Assert.IsType<IncompatibleClusterException>(check.FindIncompatibility(EtcdRelease.V36));
        Assert.Null(check.FindIncompatibility(EtcdRelease.Newest));
    }

    /// <summary>An entry's data: field 1300, with the request in it.</summary>
    private static byte[] RequestOf(EtcdVersion version)
    {
        byte[] body = new ClusterVersionSetRequest { Ver = version.ToString() }.ToByteArray();
        var data = new MemoryStream();
        using var output = new CodedOutputStream(data);
        output.WriteTag(1300, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(ByteString.CopyFrom(body));
        output.Flush();
        return data.ToArray();
    }
}
