using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Tests.Consensus;

public sealed class MessageRelayTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    [Theory]
    [InlineData(1, true)]
    [InlineData(6, false)]
    public void The_leader_relays_only_through_a_member_that_responds_without_gaps(int ticksPerResponse, bool relays)
    {
        var peers = new RecordingTransport();
        MessageRelay relay = NewRelay(peers);

        // Member 3 never responds.
        for (int tick = 0; tick < 50; tick++)
        {
            if (tick % ticksPerResponse == 0)
            {
                relay.OnDirect(Heartbeat(MessageType.MsgHeartbeatResp, from: 2, to: 1), tick * Tick);
            }

            relay.Send(Heartbeat(MessageType.MsgHeartbeat, from: 1, to: 2), term: 1, tick * Tick);
            relay.Send(Heartbeat(MessageType.MsgHeartbeat, from: 1, to: 3), term: 1, tick * Tick);
        }

        Assert.Equal(relays, peers.Sent.Exists(static message => MessageHints.IsEnvelope(message)));
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(500_000, false)]
    public void A_link_that_is_full_of_proposals_is_not_taken_for_broken(int bytesPerTick, bool relays)
    {
        var peers = new RecordingTransport();
        MessageRelay relay = NewRelay(peers);
        Entry[] entries = [new() { Data = new byte[bytesPerTick] }];

        for (int tick = 0; tick < 10; tick++)
        {
            relay.OnDirect(Heartbeat(MessageType.MsgHeartbeatResp, from: 2, to: 1), tick * Tick);
            relay.OnDirect(new() { Type = MessageType.MsgProp, From = 3, Term = 1, Entries = entries }, tick * Tick);
            relay.Send(Heartbeat(MessageType.MsgHeartbeat, from: 1, to: 2), term: 1, tick * Tick);
            relay.Send(Heartbeat(MessageType.MsgHeartbeat, from: 1, to: 3), term: 1, tick * Tick);
        }

        Assert.Equal(relays, peers.Sent.Exists(static message => MessageHints.IsEnvelope(message)));
    }

    private static Message Heartbeat(MessageType type, ulong from, ulong to) =>
        new() { Type = type, From = from, To = to, Term = 1 };

    private static MessageRelay NewRelay(IPeerTransport peers)
    {
        var membership = new ClusterMembership(1, 1, EtcdRelease.V35, new V2Store(), NullLog.Instance);
        for (ulong id = 1; id <= 3; id++)
        {
            membership.Apply(MembershipChange.Add(new Member { Id = id, PeerUrls = [$"http://127.0.0.1:{id}"] }), null);
        }

        var options = new RaftLoopOptions
        {
            MemberId = 1,
            FirstReadContext = 1,
            TickInterval = Tick,
            ElectionTimeout = 10 * Tick,
            FastFailover = true,
        };
        return new MessageRelay(options, peers, membership, new RaftMetrics(new MetricRegistry()), NullLog.Instance);
    }

    private sealed class RecordingTransport : IPeerTransport
    {
        public List<Message> Sent { get; } = [];

        public void Send(in Message message) => Sent.Add(message);

        public DateTimeOffset? ActiveSince(ulong id) => DateTimeOffset.UnixEpoch;

        public void Start(IPeerHandler handler) => throw new NotSupportedException();

        public void SendSnapshot(OutgoingSnapshot snapshot) => throw new NotSupportedException();

        public void AddPeer(ulong id, IReadOnlyList<string> urls) => throw new NotSupportedException();

        public void AddRemote(ulong id, IReadOnlyList<string> urls) => throw new NotSupportedException();

        public void UpdatePeer(ulong id, IReadOnlyList<string> urls) => throw new NotSupportedException();

        public void RemovePeer(ulong id) => throw new NotSupportedException();

        public void RemoveAllPeers() => throw new NotSupportedException();

        public void Stop() => throw new NotSupportedException();
    }
}
