using Netcd.Core.Api;
using Netcd.Core.State.Membership;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>
/// Finds out whether the peer URLs that the cluster has recorded for this member are wrong. A difference from the
/// settings proves nothing, because <c>member update</c> does not change those, and a host can have several names. If
/// they differ, the member therefore calls its recorded URLs to see whether they lead to itself. Thread-safe.
/// </summary>
internal sealed class PeerUrlMonitor(EtcdOptions options, ClusterApi cluster, ILog log)
{
    public const string DefaultUrl = "http://localhost:2380";

    private const int FailuresForVerdict = 2;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly string[] _configured = ConfiguredIn(options);
    private volatile string? _confirmed;
    private volatile string? _refuted;

    /// <summary>The URLs at which the settings place this member, separated by commas.</summary>
    public string Configured => string.Join(',', _configured);

    /// <summary>The URLs that the other members dial, separated by commas.</summary>
    public string Recorded => string.Join(',', cluster.Membership.Find(cluster.MemberId)?.PeerUrls ?? []);

    /// <summary>Whether the recorded URLs differ from the settings, and are not known to work.</summary>
    /// <remarks>The default URL is left to <see cref="SettingWarnings"/>, which always reports it.</remarks>
    public bool IsInDoubt => Recorded is not ("" or DefaultUrl) and var recorded && recorded != _confirmed
        && _configured.Length > 0 && !MemberUrls.SameSet(recorded.Split(','), _configured);

    /// <summary>Whether the recorded URLs differ from the settings, and do not lead to this member.</summary>
    public bool IsWrong => Recorded == _refuted;

    /// <summary>Checks until it is canceled. The peer ports must be serving.</summary>
    /// <param name="reachesItself">Calls the recorded URLs.</param>
    /// <param name="clock">Sets the pace.</param>
    /// <param name="stopping">Ends the checks.</param>
    public async Task RunAsync(Func<Task<bool>> reachesItself, TimeProvider clock, CancellationToken stopping)
    {
        for (int failures = 0; !stopping.IsCancellationRequested;)
        {
            string recorded = Recorded;
            if (!IsInDoubt)
            {
                failures = 0;
            }
            else if (await reachesItself())
            {
                (_confirmed, _refuted) = (recorded, null);
            }
            else if (++failures >= FailuresForVerdict && _refuted != recorded && !stopping.IsCancellationRequested)
            {
                _refuted = recorded;
                log.Warn(
                    "the peer URL that the cluster has recorded for this member does not lead to it; run `etcdctl "
                    + "doctor` with the endpoints of all members for the remedy",
                    [("recorded-peer-url", recorded), ("configured-peer-url", Configured)]);
            }

            await Task.Delay(IsWrong ? RetryInterval : Interval, clock, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // The advertised URLs are needed only for the first start, so many deployments leave them out afterward.
    private static string[] ConfiguredIn(EtcdOptions options) => options.Urls.AdvertisePeer is [{ Text: DefaultUrl }]
        ?
        [
            .. options.Urls.ListenPeer
                .Where(static url => url.TryGetIPAddress(out var address) && address.GetAddressBytes().Any(b => b != 0))
                .Select(static url => url.Text),
        ]
        : [.. options.Urls.AdvertisePeer.Select(static url => url.Text)];
}
