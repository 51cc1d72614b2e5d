using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Sends messages to the other members, and routes them through a third member while the link between the leader and a
/// follower is broken. Raft loop only.
/// </summary>
/// <remarks>
/// When a follower stops responding to heartbeats, the leader also sends them in envelopes through the other voters.
/// Whoever receives an envelope responds the same way, for as long as either end does not hear the other directly.
/// Heartbeats and their responses keep testing the direct link. Raft tolerates the duplicates.
/// <para>
/// Invariants: a message takes at most one detour, because an envelope never contains another one and only the member
/// that got it from its origin passes it on. One end is always the leader that the relaying member knows. Snapshots and
/// votes are never relayed, so a relay cannot change the outcome of an election.
/// </para>
/// </remarks>
internal sealed class MessageRelay(
    RaftLoopOptions options, IPeerTransport peers, ClusterMembership membership, RaftMetrics metrics, ILog log)
{
    // A busy member is late now and then, so only a route that lasts is worth a log line.
    private const int TicksUntilReport = 10;
    private const int BusyLinkBytes = 256 << 10;

    private readonly Dictionary<ulong, Route> _routes = [];
    private ulong _term;
    private int _probes;
    private TimeSpan? _forwardedAt;
    private volatile bool _relaysForOthers;

    /// <summary>Whether this member passes on messages between the leader and another member. Thread-safe.</summary>
    public bool RelaysForOthers => _relaysForOthers;

    /// <summary>Returns the member through which another one is reached, or 0 if the direct link is used.</summary>
    public ulong ViaOf(ulong member, TimeSpan now) =>
        _routes.TryGetValue(member, out Route? route) && IsRelayed(route, now) ? route.Via : RaftId.None;

    /// <summary>Sends a message that this member wrote in the given term.</summary>
    public void Send(in Message message, ulong term, TimeSpan now)
    {
        if (!options.FastFailover || !MayBeRelayed(message.Type) || message.From != options.MemberId
            || RouteTo(message.To, term, now) is not { } route)
        {
            peers.Send(message);
            return;
        }

        bool isRelayed = IsRelayed(route, now);
        bool isDeaf = IsDeaf(route, now);
        bool probes = (isRelayed || isDeaf) && IsHeartbeat(message) && now - route.ProbedAt > options.TickInterval / 2;
        route.ProbedAt = probes ? now : route.ProbedAt;
        if (!isRelayed || probes)
        {
            peers.Send(message);
        }

        ulong via = isRelayed ? route.Via
            : probes && message.Type == MessageType.MsgHeartbeat ? NextRelay(message.To, now)
            : RaftId.None;
        if (via != RaftId.None)
        {
            Invariant.That(MayBeRelayed(message.Type), "a snapshot or a vote was about to be relayed");
            Invariant.That(!MessageHints.IsEnvelope(message), "a message was about to take a second detour");
            peers.Send(MessageHints.Envelope(message, via, term, isDeaf));
        }
    }

    /// <summary>Notes a message that came over a direct link.</summary>
    public void OnDirect(in Message message, TimeSpan now)
    {
        if (message.Term != _term || !_routes.TryGetValue(message.From, out Route? route))
        {
            return;
        }

        foreach (ref readonly Entry entry in message.Entries.Span)
        {
            route.Bytes += entry.Data.Length;
        }

        // Only a heartbeat response proves to the leader that its own messages arrive. However, heartbeats wait behind
        // the entries on a busy link, and a detour would send all of those again. A follower that really does not hear
        // the leader soon stops proposing, because none of its writes complete.
        if (IsHeartbeat(message) || route.Bytes >= BusyLinkBytes)
        {
            route.Bytes = 0;
            route.RecoveredAt = IsDeaf(route, now) ? now : route.RecoveredAt;
            route.HeardAt = now;
        }
    }

    /// <summary>Passes an envelope on, or opens it if it is meant for this member.</summary>
    /// <returns>True if <paramref name="content"/> is a message for this member.</returns>
    public bool TryOpen(in Message envelope, BasicStatus status, TimeSpan now, out Message content)
    {
        content = default;
        (ulong origin, ulong destination) = (MessageHints.OriginOf(envelope), MessageHints.DestinationOf(envelope));
        if (!options.FastFailover || envelope.Term < status.HardState.Term)
        {
            return false;
        }

        if (destination != options.MemberId)
        {
            ulong leader = envelope.Term == status.HardState.Term ? status.SoftState.Lead : RaftId.None;
            if (origin == envelope.From && (origin == leader || destination == leader) && IsConnected(destination))
            {
                _forwardedAt = now;
                peers.Send(envelope with { From = options.MemberId, To = destination });
            }

            return false;
        }

        if (!RaftCodec.TryDecodeMessage(envelope.Entries.Span[0].Data, out content)
            || content.From != origin || content.To != destination
            || !MayBeRelayed(content.Type) || MessageHints.IsEnvelope(content)
            || RouteTo(origin, envelope.Term, now) is not { } route)
        {
            return false;
        }

        (route.Via, route.RelayedAt) = (envelope.From, now);
        route.IsOtherEndDeaf = MessageHints.IsFromDeafMember(envelope);
        return true;
    }

    /// <summary>Reports routes that have lasted or ended.</summary>
    public void OnTick(TimeSpan now)
    {
        _relaysForOthers = now - _forwardedAt < options.ElectionTimeout;
        int relayed = 0;
        foreach ((ulong member, Route route) in _routes)
        {
            int before = route.Ticks;
            route.Ticks = IsRelayed(route, now) ? Math.Min(before + 1, TicksUntilReport) : 0;
            relayed += route.Ticks == TicksUntilReport ? 1 : 0;
            if (route.Ticks == TicksUntilReport && before < TicksUntilReport)
            {
                log.Warn(
                    "the link to a member is broken, so its messages go through another member; check the network",
                    [("remote-peer-id", MemberIds.ToText(member)), ("relay-peer-id", MemberIds.ToText(route.Via))]);
            }
            else if (route.Ticks == 0 && before == TicksUntilReport)
            {
                log.Info("stopped relaying messages to a member", [("remote-peer-id", MemberIds.ToText(member))]);
            }
        }

        metrics.RelayedLinks.Set(relayed);
    }

    private static bool MayBeRelayed(MessageType type) => type
        is MessageType.MsgApp or MessageType.MsgAppResp or MessageType.MsgHeartbeat or MessageType.MsgHeartbeatResp
        or MessageType.MsgProp or MessageType.MsgReadIndex or MessageType.MsgReadIndexResp;

    private static bool IsHeartbeat(in Message message) =>
        message.Type is MessageType.MsgHeartbeat or MessageType.MsgHeartbeatResp;

    private bool IsConnected(ulong member) => peers.ActiveSince(member) is not null;

    // The leader starts to probe with the second missed response, before the follower would suspect it.
    private bool IsDeaf(Route route, TimeSpan now) => now - route.HeardAt > 1.9 * options.TickInterval;

    // If the leader's own network is slow, all followers respond in bursts. A detour through one of them is no faster,
    // and the reordered appends would be rejected and sent again.
    private bool IsSteady(Route route, TimeSpan now) =>
        !IsDeaf(route, now) && !(now - route.RecoveredAt < 2 * options.TickInterval);

    private bool IsRelayed(Route route, TimeSpan now) => route.Via != RaftId.None
        && now - route.RelayedAt < 3 * options.TickInterval
        && (route.IsOtherEndDeaf || IsDeaf(route, now));

    private Route? RouteTo(ulong member, ulong term, TimeSpan now)
    {
        if (term > _term)
        {
            _term = term;
            _routes.Clear();
        }

        if (!_routes.TryGetValue(member, out Route? route) && membership.View.Find(member) is not null)
        {
            _routes[member] = route = new Route { HeardAt = now };
        }

        return route;
    }

    /// <summary>Takes the voters in turn, because only some of them may reach the member or run netcd.</summary>
    private ulong NextRelay(ulong member, TimeSpan now)
    {
        ulong[] relays = [.. membership.View.Voters()
            .Where(id => id != member && _routes.TryGetValue(id, out Route? route) && IsSteady(route, now))];
        _probes = (_probes + 1) % ushort.MaxValue;
        return relays.Length == 0 ? RaftId.None : relays[_probes % relays.Length];
    }

    private sealed class Route
    {
        public TimeSpan HeardAt { get; set; }

        /// <summary>The size of the entries that have arrived directly since then.</summary>
        public long Bytes { get; set; }

        /// <summary>When the member was last heard after a gap, or null if there has been none.</summary>
        public TimeSpan? RecoveredAt { get; set; }

        public TimeSpan ProbedAt { get; set; }

        public TimeSpan RelayedAt { get; set; }

        public ulong Via { get; set; }

        public bool IsOtherEndDeaf { get; set; }

        public int Ticks { get; set; }
    }
}
