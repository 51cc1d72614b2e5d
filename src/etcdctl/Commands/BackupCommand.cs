using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Etcdctl.Session;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Metrics;

namespace Netcd.Etcdctl.Commands;

/// <summary>backup: a continuous backup from outside, for servers that cannot make one themselves.</summary>
internal static class BackupCommand
{
    private static readonly Flag KeyFile =
        Flag.Text(ArchiveFlags.KeyFile.Name, "file with the key that encrypts the backup");
    private static readonly Flag Interval = new("interval", FlagKind.Duration, "5s", "time between uploads of changes");
    private static readonly Flag FullInterval = new("full-interval", FlagKind.Duration, "1h0m0s", "time between full copies");
    private static readonly Flag Keep =
        new("keep", FlagKind.Duration, "168h0m0s",
            "retention period, within which you can restore to any point in time");
    private static readonly Flag KeepWeekly = Flag.Number("keep-weekly", "number of weekly full copies to keep", 4);

    /// <summary>The command.</summary>
    public static Command<CtlContext> Backup { get; } = new()
    {
        Usage = "backup <location>",
        NeedsFullName = true,
        Summary = "Backs up a cluster continuously until interrupted (restore with etcdutl restore)",
        Description =
            $"""
            Works with etcd 3.4 and later. For netcd, use the server's --backup-to flag instead.
            Keys and their leases are saved as they change. A change of users or roles causes a full copy.
            {ArchiveFlags.LocationHelp}

            Example: etcdctl backup s3://backups/etcd --key-file backup.key
            """,
        Flags = [KeyFile, Interval, FullInterval, Keep, KeepWeekly],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        if (invocation.Arguments is ["list" or "verify" or "delete" or "restore", ..])
        {
            throw CommandException.BadArguments(
                "to manage a backup, use `etcdutl backup list`, `verify` or `delete`, or `etcdutl restore`; "
                + "to back up to a directory of that name, prefix it with ./");
        }

        FlagValues flags = invocation.Flags;
        BackupArchive archive = ArchiveFlags.Open(context, invocation);
        var schedule = new BackupSchedule
        {
            Interval = flags.Duration(Interval.Name),
            FullInterval = flags.Duration(FullInterval.Name),
        };

        // Only an explicit setting may shorten the retention of existing backups.
        schedule = flags.IsSet(Keep.Name) ? schedule with { Keep = flags.Duration(Keep.Name) } : schedule;
        schedule = flags.IsSet(KeepWeekly.Name)
            ? schedule with { KeepWeekly = int.CreateSaturating(flags.Int64(KeepWeekly.Name)) }
            : schedule;
        if (schedule.FirstError("--") is { Length: > 0 } error)
        {
            throw CommandException.BadArguments(error);
        }

        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        using var source = new ClientBackupSource(session.Client, context.Clock, context.Log);
        await session.TryAsync(source.HeaderAsync(CancellationToken.None));

        var interrupted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using IDisposable signals = context.Interrupts.Catch(() => interrupted.TrySetResult());
        var recorder = new BackupRecorder(
            source, archive, schedule, new ToolWorld(new LocalDisk()), new MetricRegistry(), context.Log)
        {
            ReadKey = () => BackupKey.Read(new LocalDisk(), flags.Text(KeyFile.Name)),
            OpenStore = () => archive.Store,
        };
        recorder.Start();
        await interrupted.Task;
        await recorder.StopAsync();
        if (recorder.Status is { IsFailing: true } or { Revision: 0 })
        {
            throw new CommandException(ExitCode.Error, "the backup is not up to date; `etcdutl backup list` shows how far it reaches");
        }

        context.Out.Line($"Backed up to revision {recorder.Status.Revision}");
        return ExitCode.Success;
    }
}
