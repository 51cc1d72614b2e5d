using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.CommandLine.Output;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Etcdutl.Answers;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using static Netcd.CommandLine.Offline.BackupSelection;

namespace Netcd.Etcdutl.Commands;

/// <summary>backup list, backup verify, restore: continuous backups.</summary>
internal static class BackupCommands
{
    private static readonly Flag Revision = Flag.Number("revision", "the revision to restore");

    /// <summary>backup list.</summary>
    public static Command<ToolContext> List { get; } = new()
    {
        Usage = "list <location>",
        NeedsFullName = true,
        Summary = "Shows the times and revisions that a continuous backup can restore",
        Description = "Prints one row for each full copy and the changes that follow it, and names the timelines "
            + "that will never expire. For an encrypted backup, --key-file makes that more exact. "
            + $"{ArchiveFlags.LocationHelp}\n\nExample: etcdutl backup list /backup/etcd",
        Flags = [ArchiveFlags.KeyFile, BackupSelection.Timeline],
        Run = ListAsync,
    };

    /// <summary>backup verify.</summary>
    public static Command<ToolContext> Verify { get; } = new()
    {
        Usage = "verify <location>",
        NeedsFullName = true,
        Summary = "Checks a continuous backup by restoring all of it",
        Description = "Restores into TMPDIR, and exits with status 1 if any part cannot be restored. "
            + "Supports -w simple and -w json. "
            + $"{ArchiveFlags.LocationHelp}\n\n"
            + "Example: etcdutl backup verify s3://backups/etcd --key-file backup.key",
        Flags = [ArchiveFlags.KeyFile, BackupSelection.Timeline],
        Run = VerifyAsync,
    };

    /// <summary>restore.</summary>
    public static Command<ToolContext> Restore { get; } = new()
    {
        Usage = "restore <location> [--at <time> | --revision <number>] [options]",
        NeedsFullName = true,
        Summary = "Creates a new member's data directory from a continuous backup, as of any point in time",
        Description =
            $"""
            Restores the newest state unless you give --at or --revision. {ArchiveFlags.LocationHelp}
            It raises the revision and marks the history as compacted, unless you give --bump-revision=0.

            Examples:
              etcdutl restore /backup/etcd --at "10 minutes ago" --data-dir restored
              etcdutl restore s3://backups/etcd --revision 41233 --key-file backup.key --data-dir restored
            """,
        Flags = [At, Revision, ArchiveFlags.KeyFile, BackupSelection.Timeline, .. SnapshotRestoreFlags.NewMember],
        Run = RestoreAsync,
    };

    private static async Task<int> ListAsync(ToolContext context, Invocation invocation)
    {
        Printer printer = Printer.From(context, invocation.Flags);
        BackupArchive archive = ArchiveFlags.Open(context, invocation).WithUnencrypted();
        (BackupCatalog catalog, Dictionary<TimelineId, long> lasting) =
            await GlobalFlags.Work(context, invocation.Flags).RunAsync(() =>
            {
                BackupCatalog all = CatalogOf(archive);
                return (Selected(all, archive, invocation.Flags), LastingTimelines.Of(all, archive));
            });
        printer.Print(new ChainsAnswer(catalog.Chains, lasting));
        foreach (string loss in catalog.Losses())
        {
            context.Complain($"Warning: {loss}.\n");
        }

        return ExitCode.Success;
    }

    private static Task<int> VerifyAsync(ToolContext context, Invocation invocation)
    {
        BackupArchive archive = ArchiveFlags.Open(context, invocation).WithUnencrypted();
        bool isJson = Printer.From(context, invocation.Flags).Format == OutputFormat.Json;
        return GlobalFlags.Work(context, invocation.Flags).RunAsync("verify", isBytes: true, progress =>
        {
            using var disk = new ScratchDisk();
            var check = new ChainCheck(new ChainReplay(archive, disk, progress.Invoke), disk, "/scratch");
            BackupCatalog catalog = Selected(CatalogOf(archive), archive, invocation.Flags);
            Chain[] chains = [.. catalog.Chains];
            (Chain Chain, HistoryHash? Hash, string? Error)[] results =
                [.. chains.Select((it, i) => Check(context, check, it, chains.ElementAtOrDefault(i + 1), isJson))];
            int failed = results.Count(static result => result.Hash is null);
            string[] losses = [.. catalog.Losses()];
            Array.ForEach(losses, loss => context.Warn($"FAILED {loss}"));
            if (isJson)
            {
                context.ShowProgress("");
                context.Out.Line(ToJson(results, losses).Utf8);
                context.Out.Flush();
            }

            return failed + losses.Length == 0 ? ExitCode.Success : throw new OfflineException(failed > 0
                ? $"{failed} of {chains.Length} full copies cannot be restored with their changes"
                : "some recorded changes cannot be restored: put the missing files back, or delete those timelines");
        });
    }

    private static JsonText ToJson((Chain Chain, HistoryHash? Hash, string? Error)[] results, string[] losses) =>
        new JsonText().Raw("{\"ok\":").Bool(losses.Length == 0 && results.All(static it => it.Hash is not null))
            .Raw(",\"copies\":").List(results, static (json, it) =>
            {
                json.Raw("{\"timeline\":").Text(it.Chain.Timeline.Name)
                    .Raw($",\"time\":\"{it.Chain.Copy.Time.UtcDateTime:O}\",\"ok\":").Bool(it.Hash is not null);
                _ = it.Hash is { } hash
                    ? json.Raw($",\"revision\":{hash.HashRevision},\"hash\":{hash.Hash}}}")
                    : json.Raw(",\"error\":").Text(it.Error!).Raw("}");
            })
            .Raw(",\"losses\":").List(losses, static (json, loss) => json.Text(loss)).Raw("}");

    private static (Chain Chain, HistoryHash? Hash, string? Error) Check(
        ToolContext context, ChainCheck check, Chain chain, Chain? next, bool isJson)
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
            return (chain, null, e.Message);
        }

        if (!isJson)
        {
            context.ShowProgress("");
            context.Out.Line($"OK {name}: restored up to revision {hash.HashRevision}, HashKV {hash.Hash}");
            context.Out.Flush();
        }

        return (chain, hash, null);
    }

    private static async Task<int> RestoreAsync(ToolContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        BackupArchive archive = ArchiveFlags.Open(context, invocation);
        SnapshotRestoreOptions options = SnapshotRestoreFlags.ToNewMember(flags, archive.Store.Location);
        RestoreTarget target = TargetOf(flags, context, flags.IsSet(Revision.Name) ? flags.Int64(Revision.Name) : null);
        if (target.Time is { } time)
        {
            context.Warn($"Restoring the state as of {BackupTime.Show(time)}");
        }

        var disk = new LocalDisk();
        string[] warnings = [];
        context.Out.Line(await GlobalFlags.Work(context, flags).RunAsync("restore", isBytes: true, progress =>
        {
            BackupCatalog catalog = CatalogOf(archive);
            BackupMoment moment = Find(catalog, archive, target, "etcdutl restore", context, invocation);
            Chain chain = moment.Chain;
            var restore = new SnapshotRestore(options, disk, context.Clock, NullLog.Instance);
            if (restore.MemberCount > 1)
            {
                RequireFixedMoment(flags, target, chain);
            }

            (long Revision, DateTimeOffset Time) reached = default;
            warnings = restore.RunFrom(path =>
            {
                var replay = new ChainReplay(archive, disk, progress.Invoke) { World = new ToolWorld(disk) };
                reached = moment.WriteTo(path, replay);
                return new RestoreFacts { UsedRevision = catalog.NewestRevision };
            }).Warnings;
            return $"Restored revision {reached.Revision} of {BackupTime.Show(reached.Time)} from timeline {chain.Timeline.Name} into {restore.DataDirectory}";
        }));
        Array.ForEach(warnings, text => context.Complain(text + "\n"));
        return ExitCode.Success;
    }

    /// <summary>Each member is restored by a command of its own, and members that begin with different data refuse each other.</summary>
    private static void RequireFixedMoment(FlagValues flags, RestoreTarget target, Chain chain)
    {
        if (target.Revision is null && (target.Time is null || flags.Text(At.Name).Contains("ago", StringComparison.OrdinalIgnoreCase)))
        {
            string moment = target.Time is { } time ? $"--at {BackupTime.Show(time)}" : $"--revision {chain.LastRevision}";
            throw new OfflineException(
                "all members must start with the same data, so the moment must not depend on when the command runs: "
                + $"use `{moment} --timeline {chain.Timeline.Name}` for this member and for all others");
        }
    }
}
