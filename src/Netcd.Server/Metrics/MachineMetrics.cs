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
        registry.CounterFrom("netcd_client_certificates_rejected_total",
            "The TLS handshakes in which a client port has rejected a certificate.",
            () => client?.Rejected.Count ?? 0);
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
}
