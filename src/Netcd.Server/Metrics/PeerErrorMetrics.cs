using Netcd.Core.State.Membership;
using Netcd.Diagnosis.Sources;
using Netcd.Rpc;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Metrics;

/// <summary>
/// Publishes why peer connections fail. They are metrics because <c>doctor</c> can read those without a quorum.
/// </summary>
internal static class PeerErrorMetrics
{
    private const int MaxLength = 300;

    /// <summary>A refused peer tries again well within this time.</summary>
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(15);

    /// <summary>Registers the errors of the connections that this member opens.</summary>
    public static void RegisterOutgoing(MetricRegistry metrics, Func<IEnumerable<(ulong Peer, string Error)>> errors) =>
        metrics.GaugesFrom(
            PeerErrorReport.ErrorName,
            "1 for each peer to which connections currently fail, with the last error.",
            ["peer", "error"],
            () => [.. errors().Select(static one => Series(MemberIds.ToText(one.Peer), LabelOf(one.Error)))]);

    /// <summary>Registers the refusals of the peer ports, and returns the action that records one.</summary>
    public static Action<string> RegisterIncoming(MetricRegistry metrics, TimeProvider clock)
    {
        Refusal? last = null;
        metrics.GaugesFrom(
            PeerErrorReport.RefusalName,
            "1 if a peer port has refused a TLS handshake in the last 15 seconds, with the last reason.",
            ["error"],
            () => last is { } it && clock.GetElapsedTime(it.At) < RefusalLifetime ? [Series(LabelOf(it.Reason))] : []);

        // A connection that the other side has ended, as a port scan does, is no refusal.
        return reason =>
        {
            if (PeerErrorReport.IsOfTls(reason) && !reason.StartsWith(TlsFailureText.Remote, StringComparison.Ordinal))
            {
                last = new(reason, clock.GetTimestamp());
            }
        };
    }

    private static KeyValuePair<string[], double> Series(params string[] labels) => new(labels, 1);

    /// <summary>An error can quote a stranger's certificate, which must not become a command in the advice.</summary>
    public static string LabelOf(string error) => string.Concat(
        error.Take(MaxLength).Select(static c => c is '"' or '`' ? '\'' : c is '\\' or < ' ' or > '~' ? '?' : c));

    private sealed record Refusal(string Reason, long At);
}
