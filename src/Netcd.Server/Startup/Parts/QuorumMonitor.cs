using Netcd.Core.Api;
using Netcd.Core.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>Periodically logs which members are unreachable while the cluster has no leader.</summary>
internal sealed class QuorumMonitor : IDisposable
{
    private const int LooksBetweenLines = 6;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly ClusterApi _cluster;
    private readonly ILog _log;
    private readonly Dictionary<string, string> _founders;
    private readonly ITimer _timer;
    private int _looks;

    /// <summary>Starts monitoring.</summary>
    /// <param name="cluster">This member's view of the cluster.</param>
    /// <param name="initialCluster">Supplies names for members that have not published theirs yet.</param>
    /// <param name="clock">Source of the timer.</param>
    /// <param name="log">The log.</param>
    public QuorumMonitor(ClusterApi cluster, string initialCluster, TimeProvider clock, ILog log)
    {
        _cluster = cluster;
        _log = log;
        _founders = InitialCluster.TryParse(initialCluster, out InitialCluster? founders, out _)
            ? founders!.Entries.DistinctBy(static f => f.Url).ToDictionary(static f => f.Url, static f => f.Name, StringComparer.Ordinal)
            : [];
        _timer = clock.CreateTimer(static state => ((QuorumMonitor)state!).Look(), this, Interval, Interval);
    }

    /// <summary>Stops monitoring.</summary>
    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        if (_cluster.HasLeader || _cluster.IsWithdrawn)
        {
            _looks = 0;
            return;
        }

        string[] missing = [.. Missing()];
        if (missing.Length == 0 || _looks++ % LooksBetweenLines != 0)
        {
            return;
        }

        IEnumerable<ulong> lost = _cluster.Membership.Members.Select(static member => member.Id)
            .Where(id => id != _cluster.MemberId && !_cluster.IsConnected(id));
        int voters = _cluster.Membership.Voters().Count();
        _log.Warn(
            "no leader: too few members are reachable; start the missing members or check the network between them", [
            ("missing", missing),
            ("members", voters),
            ("needed", (voters / 2) + 1),
            ("if-lost-for-good", $"restart the remaining members with --take-over-from={MemberIds.ToList(lost)}"),
        ]);
    }

    private IEnumerable<string> Missing() =>
        from id in _cluster.Membership.Voters()
        where id != _cluster.MemberId && !_cluster.IsConnected(id)
        let member = _cluster.Membership.Find(id)
        select member is null ? MemberIds.ToText(id) : $"{NameOf(member)} ({string.Join(',', member.PeerUrls)})";

    private string NameOf(Member member) =>
        member.Name.Length > 0 ? member.Name
        : member.PeerUrls.Select(url => _founders.GetValueOrDefault(url)).FirstOrDefault(static name => name is not null) ?? MemberIds.ToText(member.Id);
}
