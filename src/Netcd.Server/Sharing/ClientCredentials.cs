using Netcd.Core.Api;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Sharing;
using Netcd.Server.Calls;
using Netcd.Server.Metrics;
using Netcd.Server.Tls;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Sharing;

/// <summary>
/// Reports the clients that are locked out, and the users of each CA. Anyone can read the metrics, so only the report
/// for root has names and addresses. Thread-safe.
/// </summary>
internal sealed class ClientCredentials
{
    private const int MaxNameLength = 200;

    private readonly TlsEndpoint? _client;
    private readonly TlsEndpoint? _peer;

    // A success clears nothing, because it may come from another program or an operator on the same host.
    private readonly RepeatedRefusals _logins;

    public ClientCredentials(
        AuthApi auth, TlsEndpoint? client, TlsEndpoint? peer, TimeProvider clock, MetricRegistry metrics)
    {
        (_client, _peer) = (client, peer);
        _logins = new(clock, minAttempts: 5, TimeSpan.FromSeconds(30));
        auth.LoginFailed += OnLoginFailed;
        metrics.GaugeFrom(
            "netcd_client_locked_out",
            "1 if the certificate of a client keeps being rejected, otherwise 0.",
            () => client?.Rejected.List() is [_, ..] ? 1 : 0);
        metrics.GaugeFrom(
            "netcd_logins_failing",
            "1 if the logins of a user keep failing, otherwise 0.",
            () => _logins.List().Length > 0 ? 1 : 0);
        metrics.GaugesFrom(
            "netcd_ca_last_use_timestamp_seconds",
            "When a certificate of each CA was last used, if the port trusts several CAs.",
            ["port", "ca"],
            () =>
            [
                .. Uses().GroupBy(static use => (use.Port, use.Ca)).Select(static ca =>
                    new KeyValuePair<string[], double>([ca.Key.Port, ca.Key.Ca], ca.Max(static it => it.UnixSeconds))),
            ]);
    }

    public MemberReport Report() => new()
    {
        RejectedCertificates = { (_client?.Rejected.List() ?? []).Select(ClientOf) },
        FailingLogins = { _logins.List().Select(ClientOf) },
        CaUses = { Uses() },
    };

    private static LockedOutClient ClientOf((string Name, string Address, string Reason) client) => new()
    {
        Name = PeerErrorMetrics.LabelOf(client.Name),
        Address = client.Address,
        Error = PeerErrorMetrics.LabelOf(client.Reason),
    };

    private static IEnumerable<CaUse> UsesOf(string port, TlsEndpoint? tls) =>
        (tls?.UsersOfCas ?? []).Select(use => new CaUse
        {
            Port = port,
            Ca = PeerErrorMetrics.LabelOf(use.Ca),
            Subject = PeerErrorMetrics.LabelOf(use.Subject),
            UnixSeconds = use.LastUse.ToUnixTimeSeconds(),
        });

    private IEnumerable<CaUse> Uses() => UsesOf("client", _client).Concat(UsesOf("peer", _peer));

    private void OnLoginFailed(string user, string reason, RequestOrigin origin) => _logins.Add(
        (user[..Math.Min(user.Length, MaxNameLength)], ClientAddress.HostOf(origin.FlowOf().Connection)), reason);
}
