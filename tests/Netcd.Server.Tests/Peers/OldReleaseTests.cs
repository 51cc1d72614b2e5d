using Netcd.Raft;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Tests.Peers.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Peers;

/// <summary>Members of earlier releases of netcd.</summary>
public sealed class OldReleaseTests
{
    [Fact]
    public async Task Member_of_netcd_0_4_is_cut_off_in_both_directions_until_it_is_upgraded()
    {
        await using PeerNode node = await PeerNode.StartAsync(1);
        await using PeerNode peer = await PeerNode.StartAsync(2);
        node.Transport.AddPeer(2, [peer.Url]);

        string response = await RawHttp.ExchangeAsync(
            node.EndPoint, RawHttp.Request("GET /raft/stream/message/2", [], (PeerHeaders.V2DirectoryUpdates, "1")));
        Assert.StartsWith("HTTP/1.1 412", response, StringComparison.Ordinal);
        Assert.Contains(PeerResponse.OldRelease, response, StringComparison.Ordinal);

        // The member opens no stream from the peer any more, and reports the reason.
        await Soon.TrueAsync(() => node.Transport.Errors().Contains((2UL, PeerResponse.OldRelease)), node.Log.ToString);
        node.Transport.Send(new Message { Type = MessageType.MsgHeartbeat, From = 1, To = 2, Commit = 1 });

        peer.Transport.AddPeer(1, [node.Url]);
        await node.HasStreamsAsync();
        await peer.HasStreamsAsync();
        node.Transport.Send(new Message { Type = MessageType.MsgHeartbeat, From = 1, To = 2, Commit = 2 });
        Assert.Equal(2UL, (await peer.Member.NextAsync()).Commit);
    }

    [Fact]
    public void Hash_of_netcd_0_9_includes_the_record_of_a_bumped_revision() =>
        Assert.Equal(2U, HashKvJson.Read("""{"hash":1,"hash_with_empty_record":2}"""u8.ToArray())!.Hash);
}
