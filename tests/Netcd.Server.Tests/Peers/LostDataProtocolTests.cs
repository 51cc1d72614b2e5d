using System.Text;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Server.Audit;
using Netcd.Server.Hosting;
using Netcd.Server.Tests.Peers.Support;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Peers;

/// <summary>What netcd adds to the peer protocol for members that lost their data.</summary>
public sealed class LostDataProtocolTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(PeerStanding.Settled)]
    [InlineData(PeerStanding.Empty)]
    [InlineData(PeerStanding.Replaying)]
    internal async Task Member_list_carries_its_standing(PeerStanding standing)
    {
        await using PeerNode node = await PeerNode.StartAsync(1);
        node.Member.Standing = standing;

        Assert.Equal(standing, (await node.Calls.GetMembersAsync(node.Url, Timeout, default)).Value!.Standing);
    }

    [Fact]
    public async Task Member_list_carries_what_only_the_log_shows()
    {
        await using PeerNode node = await PeerNode.StartAsync(1);
        PeerMembers before = (await node.Calls.GetMembersAsync(node.Url, Timeout, default)).Value!;
        (node.Member.HasCommitted, node.Member.Started) = (true, [1, 0xbad]);
        PeerMembers after = (await node.Calls.GetMembersAsync(node.Url, Timeout, default)).Value!;

        Assert.Equal((false, true), (before.HasCommitted, after.HasCommitted));
        Assert.Empty(before.Started);
        Assert.Equal([1UL, 0xbad], after.Started);
    }

    [Fact]
    public async Task Streams_open_only_between_members_of_one_bootstrap()
    {
        await using PeerNode left = await PeerNode.StartAsync(1);
        await using PeerNode right = await PeerNode.StartAsync(2);
        (left.Member.BootstrapId, right.Member.BootstrapId) = (7, 8);
        left.Transport.AddPeer(2, [right.Url]);
        right.Transport.AddPeer(1, [left.Url]);

        await Soon.TrueAsync(() => left.Log.Has("bootstrap ID mismatch"), left.Log.ToString);
        Assert.Null(left.Transport.ActiveSince(2));

        right.Member.BootstrapId = 7;
        await left.HasStreamsAsync();
    }

    [Fact]
    public async Task Rejoin_request_is_audited()
    {
        var file = new Sink();
        await using PeerNode node = await PeerNode.StartAsync(1);
        await using (var audit = new AuditLog(new AuditOptions(), file, TimeProvider.System, node.Metrics, node.Log))
        {
            node.Transport.Audit = audit;
            var lost = new Member { Id = 0xab, PeerUrls = ["http://127.0.0.1:1"] };
            await node.Calls.RejoinAsync(node.Url, lost, Timeout, default);
        }

        Assert.Matches("MemberRejoin.*\"member\":\"ab\".*http://127.0.0.1:1.*not allowed", file.Text);
    }

    private sealed class Sink : ILogSink
    {
        public string Text { get; private set; } = "";

        public bool Write(ReadOnlySpan<byte> line)
        {
            Text += Encoding.UTF8.GetString(line);
            return true;
        }
    }
}
