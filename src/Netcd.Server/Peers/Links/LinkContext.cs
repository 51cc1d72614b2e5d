using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Statistics;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Peers.Links;

/// <summary>What all links to one peer share. Thread-safe.</summary>
internal sealed class LinkContext
{
    private volatile bool _runsOldRelease;

    public LinkContext(ulong peerId, IReadOnlyList<string> urls, IPeerHandler handler, PeerHttpClient http, PeerMetrics metrics, PeerStatistics statistics, ILog log)
    {
        PeerId = peerId;
        Handler = handler;
        Http = http;
        Metrics = metrics;
        Statistics = statistics;
        Log = log;
        PeerText = MemberIds.ToText(peerId);
        LocalText = MemberIds.ToText(handler.MemberId);
        Urls = new UrlPicker(urls);
        SentBytes = metrics.SentBytes.With(PeerText);
        SentFailures = metrics.SentFailures.With(PeerText);
        ReceivedBytes = metrics.ReceivedBytes.With(PeerText);
        Status = new PeerStatus(this);
    }

    public ulong PeerId { get; }

    public string PeerText { get; }

    public string LocalText { get; }

    public IPeerHandler Handler { get; }

    public PeerHttpClient Http { get; }

    public PeerTransportOptions Options => Http.Options;

    public TimeProvider Clock => Options.Clock;

    public PeerMetrics Metrics { get; }

    public PeerStatistics Statistics { get; }

    public FollowerStatistics Follower { get; } = new();

    public ILog Log { get; }

    public UrlPicker Urls { get; }

    public PeerStatus Status { get; }

    /// <summary>Whether the peer's last request came from netcd 0.4. No message passes in that case.</summary>
    public bool RunsOldRelease
    {
        get => _runsOldRelease;
        set => _runsOldRelease = value;
    }

    public Counter SentBytes { get; }

    public Counter SentFailures { get; }

    public Counter ReceivedBytes { get; }
}
