using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Core.Host.Offline;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdutl.Commands;

/// <summary>The command that deletes one timeline of a continuous backup.</summary>
internal static class BackupDeleteCommand
{
    private static readonly Flag TimelineName =
        Flag.Text("timeline", "the timeline to delete, as backup list names it") with { IsRequired = true };

    private static readonly Flag Force =
        new("force", FlagKind.Bool, "false", "delete it even if no other timeline is proven to contain its data");

    public static Command<ToolContext> Delete { get; } = new()
    {
        Usage = "delete <location> --timeline <name>",
        NeedsFullName = true,
        Summary = "Deletes one timeline of a continuous backup",
        Description =
            $"""
            Prints the revisions and times that the timeline can restore. Without --force, it is deleted only if
            another timeline contains its data and can be read. {ArchiveFlags.LocationHelp}

            Example: etcdutl backup delete s3://backups/etcd --timeline 3-5f2c00 --key-file backup.key
            """,
        Flags = [TimelineName, ArchiveFlags.KeyFile, Force],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(ToolContext context, Invocation invocation)
    {
        BackupArchive archive = ArchiveFlags.Open(context, invocation).WithUnencrypted();
        OfflineWork work = GlobalFlags.Work(context, invocation.Flags);
        string name = invocation.Flags.Text(TimelineName.Name);
        (TimelineDeletion deletion, string description, string loss) =
            await work.RunAsync("compare", isBytes: false, progress =>
            {
                BackupCatalog catalog = BackupSelection.CatalogOf(archive);
                Timeline timeline = catalog.Only(name).Timelines is [var only] ? only : throw new OfflineException(
                    $"there is no timeline {name} in {archive.Store.Location}: `etcdutl backup list` shows them");
                var found = new TimelineDeletion(catalog, archive, timeline);
                string size = HumanBytes.Format((ulong)archive.Store.SizeOf(timeline.Id.Folder));
                return (
                    found,
                    $"Timeline {timeline.Id.Name} ({size}) {Restorable(found.Extent)}.",
                    LossOf(found, invocation.Flags.Bool(Force.Name), progress.Invoke));
            });
        context.Out.Line($"{description}\n{loss}");
        context.Out.Flush();
        await work.RunAsync("delete", isBytes: false, progress =>
        {
            deletion.Run(progress.Invoke);
            return true;
        });
        context.Out.Line($"Deleted timeline {deletion.Extent.Id.Name}.");
        return ExitCode.Success;
    }

    private static string Restorable(TimelineExtent extent) => extent.First is { } first
        ? $"has revisions {first.Revision} to {extent.Revision}, from {BackupTime.ShowStart(first.Time)} to "
            + BackupTime.Show(extent.End)
        : $"has no full copy, and ends at {BackupTime.Show(extent.End)}";

    /// <exception cref="OfflineException">The loss needs <c>--force</c>.</exception>
    private static string LossOf(TimelineDeletion deletion, bool isForced, Action<long, long> progress)
    {
        string doubt = "no other timeline is proven to contain its data";
        try
        {
            if (!deletion.HasData)
            {
                return "Nothing is lost.";
            }

            if (deletion.FindContainer(progress) is { } other)
            {
                return $"Timeline {other.Name} contains its data. You lose the moments that no other timeline covers.";
            }
        }
        catch (IOException e)
        {
            doubt = $"it cannot be compared with the others ({e.Message})";
        }

        return isForced ? $"Those writes may be lost for good, because {doubt}." : throw new OfflineException(
            $"timeline {deletion.Extent.Id.Name} {Restorable(deletion.Extent)}. Those writes may be lost for good, "
            + $"because {doubt}. Nothing was deleted; to delete it anyway, add --force");
    }
}
