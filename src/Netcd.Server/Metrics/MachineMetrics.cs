using Netcd.Server.Hosting;
using Netcd.Server.Tls;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Metrics;

/// <summary>What runs out around a member: disk space and certificates.</summary>
internal static class MachineMetrics
{
    private static readonly TimeSpan FreeSpaceLimit = TimeSpan.FromMilliseconds(500);

    /// <summary>Registers the series.</summary>
    /// <param name="registry">Gets them.</param>
    /// <param name="options">How the server was started.</param>
    /// <param name="client">TLS of the client port; null for none.</param>
    /// <param name="peer">TLS of the peer port; null for none.</param>
    public static void Register(MetricRegistry registry, EtcdOptions options, TlsEndpoint? client, TlsEndpoint? peer)
    {
        var space = new FreeSpaceGauge(() => new LocalDisk().FreeBytes(options.DataDir), FreeSpaceLimit);
        registry.GaugesFrom("netcd_disk_free_bytes",
            "Free space in bytes on the disk that holds the data directory.",
            [], () => space.Read() is { } free ? [new([], free)] : []);
        var inodes = new FreeSpaceGauge(
            () => LinuxVolume.Of(options.DataDir) is { RemoteKind: null, FreeInodes: { } count }
                ? long.CreateSaturating(count)
                : null,
            FreeSpaceLimit);
        registry.GaugesFrom("netcd_disk_free_inodes",
            "The number of files that the disk with the data directory can still take, if it has such a limit.",
            [], () => inodes.Read() is { } free ? [new([], free)] : []);
        RegisterClients(registry, client, peer);
        registry.GaugesFrom("netcd_certificate_expiry_timestamp_seconds",
            "Expiry time of each port's certificate, in seconds since the Unix epoch.", ["port"], () =>
        [
            .. client?.CertificateEnds is { } shown ? [new(["client"], shown.ToUnixTimeSeconds())] : (KeyValuePair<string[], double>[])[],
            .. peer?.CertificateEnds is { } told ? [new(["peer"], told.ToUnixTimeSeconds())] : (KeyValuePair<string[], double>[])[],
        ]);
        registry.GaugesFrom("netcd_certificate_file_expiry_timestamp_seconds",
            "Expiry time of the certificate or CA file that a flag names, in seconds since the Unix epoch.",
            ["flag"], () =>
        [
            .. (client?.Expiries ?? []).Concat(peer?.Expiries ?? []).Select(
                static file => new KeyValuePair<string[], double>([file.Flag], file.Time.ToUnixTimeSeconds())),
        ]);
    }

    private static void RegisterClients(MetricRegistry registry, TlsEndpoint? client, TlsEndpoint? peer)
    {
        registry.CounterFrom("netcd_client_certificates_rejected_total",
            "The TLS handshakes in which a client port has rejected a certificate.",
            () => client?.Rejected.Count ?? 0);
        registry.GaugesFrom("netcd_client_locked_out",
            "1 for each client whose certificate keeps being rejected, with the last reason.",
            ["subject", "address", "error"],
            () =>
            [
                .. (client?.Rejected.List() ?? []).Select(static it => Series(1, it.Subject, it.Address, it.Reason))
                    .DistinctBy(static series => string.Join('\n', series.Key)),
            ]);
        registry.GaugesFrom("netcd_ca_last_use_timestamp_seconds",
            "When each client last used a certificate of each CA, if the port trusts several CAs.",
            ["port", "ca", "subject"],
            () => [.. UsersOf("client", client).Concat(UsersOf("peer", peer))]);
    }

    private static IEnumerable<KeyValuePair<string[], double>> UsersOf(string port, TlsEndpoint? tls) =>
        (tls?.UsersOfCas ?? []).Select(it => Series(it.LastUse.ToUnixTimeSeconds(), port, it.Ca, it.Subject))
            .DistinctBy(static series => string.Join('\n', series.Key));

    private static KeyValuePair<string[], double> Series(double value, params string[] labels) =>
        new([.. labels.Select(PeerErrorMetrics.LabelOf)], value);
}
