using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Runtime.World;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>Builds a member's recorder, or reports that the member had one and has lost its setting.</summary>
internal sealed class MemberBackup(EtcdOptions options, IWorld world, MetricRegistry metrics, ILog log)
{
    /// <summary>Returns the recorder, or null if there is no archive. Blocks.</summary>
    public BackupRecorder? Build(EtcdMember member, BackupArchive? archive)
    {
        Markers markers = member.Environment.Files.Markers;
        bool isRemoved = archive is null && markers.Has(Marker.HadBackup);
        metrics.Gauge(
            "netcd_backup_setting_removed",
            "1 if the member had a continuous backup and now runs without --backup-to, otherwise 0.")
            .Set(isRemoved ? 1 : 0);
        if (isRemoved)
        {
            log.Warn(
                "this member had a continuous backup, but --backup-to is no longer set",
                [("if-that-is-intended", $"delete {markers.PathOf(Marker.HadBackup)}, and restart the member")]);
        }

        ContinuousBackupOptions backup = options.Backup;
        var source = new MemberBackupSource(member);
        return archive is null ? null : new(source, archive, backup.Schedule, world, metrics, log)
        {
            ReadKey = () => BackupKey.Read(world.Disk, backup.KeyFile),
            OpenStore = () => BackupLocation.Open(
                backup.Location, Environment.GetEnvironmentVariable, world.Disk, TimeProvider.System),
            OnCopySaved = () => Mark(markers),
        };
    }

    private void Mark(Markers markers)
    {
        try
        {
            markers.Write(
                Marker.HadBackup, "This member has had a continuous backup, so it warns if --backup-to is removed.");
        }
        catch (IOException e)
        {
            log.Warn("failed to record that this member has a continuous backup", [("error", e.Message)]);
        }
    }
}
