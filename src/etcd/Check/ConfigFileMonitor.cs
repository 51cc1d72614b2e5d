using Netcd.Backup.Format;
using Netcd.Etcd.Configuration;
using Netcd.Etcd.Flags;
using Netcd.Server.Logging;
using Netcd.Server.Metrics;
using Netcd.Server.Preflight;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Check;

/// <summary>Checks a running server's configuration file when it changes, before a restart fails on it.</summary>
/// <remarks>It also reports the settings that wait for a restart.</remarks>
/// <param name="path">The file.</param>
/// <param name="load">Loads the settings as a start does, with the given streams and report.</param>
/// <param name="running">The settings with which the server has started.</param>
/// <param name="metrics">Receives the results.</param>
/// <param name="log">Receives the error.</param>
internal sealed class ConfigFileMonitor(
    string path, Func<StandardStreams, CheckReport, LoadedConfiguration?> load, IReadOnlyList<FlagSetting> running,
    ConfigurationMetrics metrics, ILog log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private string[] _pending = [];

    /// <summary>Runs until it is canceled.</summary>
    public async Task RunAsync(TimeProvider clock, CancellationToken stop)
    {
        // A pipe has no length, and cannot be read again.
        (long Length, DateTime Written) known = Describe();
        string? error = null;
        using var timer = new PeriodicTimer(Interval, clock);
        using CancellationTokenRegistration stopping = stop.Register(timer.Dispose);
        for (bool isFile = known.Length > 0; isFile && await timer.WaitForNextTickAsync(CancellationToken.None);)
        {
            await Task.Yield();

            // An error can also be fixed in a file that the settings name.
            if (Describe() is var now && (now != known || error is not null))
            {
                (string? before, known) = (error, now);
                error = FindError(clock);
                metrics.Invalid.Set(error is null ? 0 : 1);
                if (error is not null && error != before)
                {
                    log.Error(
                        "this member could not restart with its configuration file",
                        [("path", path), ("error", error)]);
                }
            }
        }
    }

    private (long Length, DateTime Written) Describe()
    {
        try
        {
            var file = (FileInfo)(File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path));
            return (file.Length, file.LastWriteTimeUtc);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    private static string? ValueOf(FlagSpec spec, IReadOnlyList<FlagSetting> settings) =>
        settings.FirstOrDefault(setting => setting.Spec.Target == spec.Target)?.Value.Text
        ?? (spec.SetsOnlyIfGiven ? null : FlagTable.Get(spec.Target).DefaultValue.Text);

    /// <summary>Whether a setting has done its job at the start, so that its change needs no restart.</summary>
    private static bool IsSpent(FlagSpec spec, IReadOnlyList<FlagSetting> written) =>
        spec.Target.StartsWith("initial-cluster", StringComparison.Ordinal)
        || (spec.Target is "force-new-cluster" or "take-over-from" or "take-over-accept-loss"
            && ValueOf(spec, written) == ValueOf(spec, []));

    private void ReportPending(IReadOnlyList<FlagSetting> written)
    {
        string[] pending =
        [
            .. written.Concat(running).Select(static setting => setting.Spec).DistinctBy(static spec => spec.Target)
                .Where(spec => !IsSpent(spec, written))
                .Where(spec => ValueOf(spec, written) != ValueOf(spec, running))
                .Select(static spec => spec.ConfigKey),
        ];
        foreach (string key in pending.Union(_pending))
        {
            metrics.Pending.With(key).Set(pending.Contains(key) ? 1 : 0);
        }

        _pending = pending;
    }

    private string? FindError(TimeProvider clock)
    {
        var report = new CheckReport();
        using var refusal = new MemoryStream();
        LoadedConfiguration? loaded = null;
        report.Try(() => loaded = load(new StandardStreams(Stream.Null, refusal), report));
        if (loaded is not null)
        {
            ReportPending(loaded.Given);
            new CertificateCheck(loaded.Options, clock.GetUtcNow(), report).Run();
            if (loaded.Options.Backup is { Location.Length: > 0, KeyFile: var key })
            {
                report.Try(() => BackupKey.Read(new LocalDisk(), key), "--backup-key-file: ");
            }
        }

        return report.Findings.FirstOrDefault(static finding => finding.Kind == FindingKind.Error).Text
            ?? (loaded is null ? System.Text.Encoding.UTF8.GetString(refusal.ToArray()).Trim() : null);
    }
}
