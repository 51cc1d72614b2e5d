using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Etcdutl.Answers;
using Netcd.Offline;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcdutl.Commands;

/// <summary>backup list, backup verify, restore: continuous backups.</summary>
internal static class BackupCommands
{
    private static readonly Flag Timeline = Flag.Text("timeline", "use only this timeline, as backup list names it");
    private static readonly Flag At = Flag.Text("at", "the time to restore: \"10 minutes ago\", \"2026-03-01 14:30\" (local), 2026-03-01T14:30:00Z");
    private static readonly Flag Revision = Flag.Number("revision", "the revision to restore");

    /// <summary>backup list.</summary>
    public static Command<ToolContext> List { get; } = new()
    {
        Usage = "list <location>",
        NeedsFullName = true,
        Summary = "Shows the times and revisions that a continuous backup can restore",
        Description = $"One row for each full copy with the changes behind it. {ArchiveFlags.LocationHelp}\n\nExample: etcdutl backup list /backup/etcd",
        Flags = [Timeline],
        Run = ListAsync,
    };

    /// <summary>backup verify.</summary>
    public static Command<ToolContext> Verify { get; } = new()
    {
        Usage = "verify <location>",
        NeedsFullName = true,
        Summary = "Checks a continuous backup by restoring all of it",
        Description = $"Works in TMPDIR. Exit code 1 when something cannot be restored. {ArchiveFlags.LocationHelp}\n\nExample: etcdutl backup verify s3://backups/etcd --key-file backup.key",
        Flags = [ArchiveFlags.KeyFile, Timeline],
        Run = VerifyAsync,
    };

    /// <summary>restore.</summary>
    public static Command<ToolContext> Restore { get; } = new()
    {
        Usage = "restore <location> [--at <time> | --revision <number>] [options]",
        NeedsFullName = true,
        Summary = "Makes the data directory of a new member from a continuous backup, as of any moment",
        Description =
            $"""
            Without --at and --revision: the newest moment. {ArchiveFlags.LocationHelp}

            Examples:
              etcdutl restore /backup/etcd --at "10 minutes ago" --data-dir restored
              etcdutl restore s3://backups/etcd --revision 41233 --key-file backup.key --data-dir restored
            """,
        Flags = [At, Revision, ArchiveFlags.KeyFile, Timeline, .. SnapshotRestoreFlags.NewMember],
        Run = RestoreAsync,
    };

    private static async Task<int> ListAsync(ToolContext context, Invocation invocation)
    {
        Printer printer = Printer.From(context, invocation.Flags);
        BackupArchive archive = ArchiveFlags.Open(context, invocation);
        printer.Print(new ChainsAnswer(await GlobalFlags.Work(context, invocation.Flags).RunAsync(() => ChainsIn(archive, invocation.Flags))));
        return ExitCode.Success;
    }

    private static Task<int> VerifyAsync(ToolContext context, Invocation invocation)
    {
        BackupArchive archive = ArchiveFlags.Open(context, invocation);
        return GlobalFlags.Work(context, invocation.Flags).RunAsync("verify", isBytes: true, progress =>
        {
            var disk = new LocalDisk();
            var check = new ChainCheck(new ChainReplay(archive, disk, progress.Invoke), disk, Path.Join(Path.GetTempPath(), "etcdutl-" + Path.GetRandomFileName()));
            Chain[] chains = ChainsIn(archive, invocation.Flags);
            int failed = chains.Where((chain, i) => !IsSound(context, check, chain, chains.ElementAtOrDefault(i + 1))).Count();
            return failed == 0 ? ExitCode.Success : throw new OfflineException($"{failed} of {chains.Length} full copies cannot be restored with their changes");
        });
    }

    private static bool IsSound(ToolContext context, ChainCheck check, Chain chain, Chain? next)
    {
        string name = $"timeline {chain.Timeline.Name}, copy of {BackupTime.ShowStart(chain.Copy.Time)}";
        HistoryHash hash;
        try
        {
            hash = check.Run(chain, next);
        }
        catch (Exception e) when (e is OfflineException or IOException)
        {
            context.Warn($"FAILED {name}: {e.Message}");
            return false;
        }

        context.ShowProgress("");
        context.Out.Line($"OK {name}: restored up to revision {hash.HashRevision}, HashKV {hash.Hash}");
        context.Out.Flush();
        return true;
    }

    private static async Task<int> RestoreAsync(ToolContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        BackupArchive archive = ArchiveFlags.Open(context, invocation);
        SnapshotRestoreOptions options = SnapshotRestoreFlags.ToNewMember(flags, archive.Store.Location);
        RestoreTarget target = TargetOf(flags, context.Clock);
        var disk = new LocalDisk();
        var restore = new SnapshotRestore(options, disk, context.Clock, NullLog.Instance);
        context.Out.Line(await GlobalFlags.Work(context, flags).RunAsync("restore", isBytes: true, progress =>
        {
            Chain chain = target.ChooseFrom(ChainsIn(archive, flags));
            if (restore.MemberCount > 1)
            {
                RequireFixedMoment(flags, target, chain);
            }

            (long Revision, DateTimeOffset Time) reached = default;
            restore.RunFrom(path =>
            {
                reached = new ChainReplay(archive, disk, progress.Invoke).WriteTo(path, chain, target);
                return $"/{chain.Timeline.Folder}/{reached.Revision}/{reached.Time.UtcTicks}/{options.BumpRevision}";
            });
            return $"Restored revision {reached.Revision} of {BackupTime.Show(reached.Time)} from timeline {chain.Timeline.Name} into {restore.DataDirectory}";
        }));
        return ExitCode.Success;
    }

    /// <summary>Each member is restored by a command of its own, and members that begin with different data refuse each other.</summary>
    private static void RequireFixedMoment(FlagValues flags, RestoreTarget target, Chain chain)
    {
        if (target.Revision is null && (target.Time is null || flags.Text(At.Name).Contains("ago", StringComparison.OrdinalIgnoreCase)))
        {
            string moment = target.Time is { } time ? $"--at {BackupTime.Show(time)}" : $"--revision {chain.LastRevision}";
            throw new OfflineException($"all members must begin with the same data, so the moment must not depend on when the command runs: use `{moment} --timeline {chain.Timeline.Name}` here, and exactly the same words for all others");
        }
    }

    private static RestoreTarget TargetOf(FlagValues flags, TimeProvider clock) => (flags.IsSet(At.Name), flags.IsSet(Revision.Name)) switch
    {
        (true, true) => throw CommandException.BadArguments("give either --at or --revision, not both"),
        (true, _) => new(Time: MomentText.Parse(flags.Text(At.Name), clock.GetUtcNow())),
        (_, true) => new(Revision: flags.Int64(Revision.Name)),
        _ => new(),
    };

    private static Chain[] ChainsIn(BackupArchive archive, FlagValues flags)
    {
        string location = archive.Store.Location;
        string timeline = flags.Text(Timeline.Name);
        if (File.Exists(location))
        {
            throw new OfflineException($"{location} is a file, not the folder of a continuous backup: for a snapshot use `etcdutl snapshot restore` or `status`");
        }

        Chain[] chains = [.. Chain.AllIn(archive.Store).Where(chain => timeline.Length == 0 || timeline.Equals(chain.Timeline.Name, StringComparison.OrdinalIgnoreCase))];
        return chains.Length > 0 ? chains : throw new OfflineException(timeline.Length == 0
            ? $"there is no backup in {location}: name the location that the server's --backup-to names"
            : $"there is no timeline {timeline} in {location}: `etcdutl backup list` shows them");
    }
}
