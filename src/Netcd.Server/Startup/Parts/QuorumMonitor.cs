using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Membership;
using Netcd.Rpc.Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>Periodically logs which members are unreachable while the cluster has no leader.</summary>
internal sealed class QuorumMonitor(ClusterApi cluster, string initialCluster, TimeProvider clock, ILog log)
{
    private const int LooksBetweenLines = 6;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // These are the names of members that have not published theirs yet.
    private readonly Dictionary<string, string> _founders =
        InitialCluster.TryParse(initialCluster, out InitialCluster? founders, out _)
            ? founders!.Entries.DistinctBy(static f => f.Url).ToDictionary(static f => f.Url, static f => f.Name)
            : [];

    private int _looks;

    /// <summary>Knows whether this member is at its recorded address.</summary>
    public required PeerUrlMonitor Address { get; init; }

    /// <summary>The file with this member's peer certificate, or an empty string.</summary>
    public required string CertificateFile { get; init; }

    public void Start(MemberTasks tasks) => tasks.Every("quorum monitor", Interval, clock, Look);

    private void Look()
    {
        // Early in the replay of the WAL, the member list is too incomplete for any advice.
        if (cluster.HasLeader || cluster.Membership.Find(cluster.MemberId) is null)
        {
            _looks = 0;
            return;
        }

        string[] missing = [.. Missing()];
        if (missing.Length == 0 || _looks++ % LooksBetweenLines != 0)
        {
            return;
        }

        IEnumerable<ulong> lost = cluster.Membership.Members.Select(static member => member.Id)
            .Where(id => id != cluster.MemberId && !cluster.IsConnected(id));
        int voters = cluster.Membership.Voters().Count();

        // If the fault is here, the others are probably running, and a takeover would split the cluster.
        string? advice = AddressAdvice() ?? DateAdvice();
        log.Warn(
            "no leader: too few members are reachable; start the missing members or check the network between them", [
            ("missing", missing),
            ("members", voters),
            ("needed", (voters / 2) + 1),
            (advice is null ? "if-lost-for-good" : "remedy",
                advice ?? $"restart the remaining members with --take-over-from={MemberIds.ToList(lost)}"),
        ]);
    }

    private string? AddressAdvice() => !Address.IsInDoubt ? null
        : $"this member is set to {Address.Configured}, but the others dial {Address.Recorded}. If the addresses have "
            + "changed, `etcdutl recover` rebuilds the cluster from all data directories; `etcdctl doctor` prints how";

    private string? DateAdvice()
    {
        try
        {
            DateTime now = clock.GetUtcNow().LocalDateTime;
            using var own = CertificateFile.Length > 0 ? PemFile.Read(CertificateFile).Certificates()[0] : null;
            return own is null || (now >= own.NotBefore && now <= own.NotAfter) ? null
                : $"the peer certificate is valid from {own.NotBefore:yyyy-MM-dd} to {own.NotAfter:yyyy-MM-dd}, but "
                    + $"this machine's date is {now:yyyy-MM-dd}; correct the clock, or renew the certificate";
        }
        catch (InvalidDataException)
        {
            // The TLS endpoint logs a file that cannot be read.
            return null;
        }
    }

    private IEnumerable<string> Missing() =>
        from id in cluster.Membership.Voters()
        where id != cluster.MemberId && !cluster.IsConnected(id)
        let member = cluster.Membership.Find(id)
        select member is null ? MemberIds.ToText(id) : $"{NameOf(member)} ({string.Join(',', member.PeerUrls)})";

    private string NameOf(Member member) =>
        member.Name.Length > 0 ? member.Name
        : member.PeerUrls.Select(url => _founders.GetValueOrDefault(url)).FirstOrDefault(static name => name is not null) ?? MemberIds.ToText(member.Id);
}
