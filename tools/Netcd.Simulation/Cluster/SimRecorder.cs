using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Simulation.Cluster;

/// <summary>Builds the recorder of a simulated member, as the server does.</summary>
internal static class SimRecorder
{
    public static BackupRecorder Of(SimMachine machine, BackupArchive archive, BackupSchedule schedule, ILog log) =>
        new(new MemberBackupSource(machine.Member!), archive, schedule, machine.Process!, new MetricRegistry(), log)
        {
            ReadKey = () => archive.Key,
            OpenStore = () => archive.Store,
        };
}
