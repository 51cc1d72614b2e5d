using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Core.Host.Offline;
using Netcd.Primitives;

namespace Netcd.CommandLine.Offline;

/// <summary>Selects a timeline and a moment of a continuous backup according to a command's flags.</summary>
internal static class BackupSelection
{
    public static readonly Flag Timeline = Flag.Text("timeline",
        "if the location has several histories, use the one of this timeline, as backup list names it");
    public static readonly Flag At = Flag.Text("at",
        "time to restore to, such as \"10 minutes ago\", \"2026-03-01 14:30\" (local time) or 2026-03-01T14:30:00Z");

    /// <summary>These may hold secrets, and reading a backup does not need them.</summary>
    private static readonly string[] Credentials = ["user", "password", "auth-jwt-token"];

    /// <summary>Returns the moment that --at or a revision selects.</summary>
    public static RestoreTarget TargetOf(FlagValues flags, ToolContext context, long? revision) =>
        !flags.IsSet(At.Name) ? new(Revision: revision)
        : revision is not null ? throw CommandException.BadArguments("give either --at or --revision, not both")
        : new(Time: MomentText.Parse(
            flags.Text(At.Name), context.Clock.GetUtcNow(), context.Environment.GetValueOrDefault("TZ")));

    /// <summary>Finds the moment that a command restores, and warns of other data.</summary>
    /// <exception cref="OfflineException">The backup does not have the moment.</exception>
    public static BackupMoment Find(
        BackupCatalog all, BackupArchive archive, RestoreTarget target, string command, ToolContext context,
        Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        Action<string> warn = WarningsOf(context);
        BackupMoment moment =
            Find(all, archive, target, flags, warn, catalog => Choose(catalog, archive, target, command, invocation));
        WarnOfOtherHistories(all, archive, moment.Chain, warn, flags);
        return moment;
    }

    /// <summary>Finds a moment in the timelines that --timeline allows.</summary>
    /// <exception cref="OfflineException">The backup does not have the moment.</exception>
    public static BackupMoment Find(
        BackupCatalog all, BackupArchive archive, RestoreTarget target, FlagValues flags, Action<string> warn,
        Func<BackupCatalog, Chain> choose)
    {
        BackupCatalog selected = flags.Text(Timeline.Name) is [_, ..] name ? all.Only(name) : all;
        selected = selected.Timelines.Any(static t => t.Segments.Length > 0) ? selected : Selected(all, archive, flags);
        return new(all, selected, archive, target, choose, problem => warn($"Warning: {problem}."));
    }

    /// <summary>Returns a function that prints each warning once.</summary>
    public static Action<string> WarningsOf(ToolContext context)
    {
        HashSet<string> printed = [];
        return warning =>
        {
            if (printed.Add(warning))
            {
                context.Warn(warning);
            }
        };
    }

    private static Chain Choose(
        BackupCatalog catalog, BackupArchive archive, RestoreTarget target, string command, Invocation invocation)
    {
        if (target.Time is not { } time || catalog.Chains.Any(chain => chain.End >= time))
        {
            return target.Choose(catalog, archive, chain => CommandFor(chain, target, command, invocation));
        }

        // The files cannot tell an idle cluster from a recording that has stopped, so the user must decide.
        string ForNewest(Chain chain) => CommandFor(chain, new RestoreTarget(), command, invocation);
        Chain newest = new RestoreTarget().Choose(catalog, archive, ForNewest);
        throw new OfflineException(
            $"the backup does not cover {BackupTime.Show(time)}: the nearest it has is {BackupTime.Show(newest.End)}, "
            + "and no later change is recorded, because the cluster was idle or the recording stopped. "
            + $"For the newest state, run:\n  {ForNewest(newest)}");
    }

    /// <summary>Names the data that a chain is not proven to contain, unless the user has chosen a timeline.</summary>
    public static void WarnOfOtherHistories(
        BackupCatalog all, BackupArchive archive, Chain chosen, Action<string> warn, FlagValues flags)
    {
        if (all.IsOutvoted(chosen.Timeline))
        {
            warn(
                $"Warning: timeline {chosen.Timeline.Name} is from a member whose keys differed from the majority's, "
                + "so its last changes are not those of the cluster.");
        }

        Comparison comparison = all.ComparisonIn(archive);
        IEnumerable<TimelineExtent> rivals = flags.IsSet(Timeline.Name) ? []
            : comparison.RivalsOf(chosen.Timeline, comparison.Of(chosen.Timeline), chosen.LastRevision);
        foreach (TimelineExtent other in rivals.Where(rival => !IsOnlyUnread(rival)).DistinctBy(it => GroupOf(it.Id)))
        {
            warn(
                $"Warning: using timeline {chosen.Timeline.Name}. The location has other data up to revision "
                + $"{other.Revision}, from {BackupTime.Show(other.End)}, which that timeline may lack. "
                + (other.IsOutvoted ? "That data is from a member whose keys differed from the majority's. " : "")
                + $"To use that data, add --timeline {other.Id.Name}.");
        }

        (History, int) GroupOf(TimelineId id) => (all.HistoryOf(id), id.Epoch);

        // A damaged file or a missing key is no sign of another history.
        bool IsOnlyUnread(TimelineExtent other) => GroupOf(other.Id) == GroupOf(chosen.Timeline) && !other.IsOutvoted
            && comparison.Of(chosen.Timeline).Of(other.Id).DiffersAt == 0
            && comparison.Unread.Overlaps([other.Id, chosen.Timeline]);
    }

    /// <summary>Lists all timelines.</summary>
    public static BackupCatalog CatalogOf(BackupArchive archive)
    {
        string location = archive.Store.Location;
        if (File.Exists(location))
        {
            throw new OfflineException(
                $"{location} is a file, not the directory of a continuous backup: "
                + "for a snapshot, use `etcdutl snapshot restore` or `etcdutl snapshot status`");
        }

        return BackupCatalog.Read(archive.Store);
    }

    /// <summary>Applies --timeline. The result has at least one chain.</summary>
    public static BackupCatalog Selected(BackupCatalog all, BackupArchive archive, FlagValues flags)
    {
        string location = archive.Store.Location;
        string timeline = flags.Text(Timeline.Name);
        BackupCatalog catalog = timeline.Length == 0 ? all : all.Only(timeline);
        if (catalog.Chains.Count == 0 && catalog.Losses().LastOrDefault() is { } loss)
        {
            throw new OfflineException($"there is no backup in {location} that can be restored: {loss}");
        }

        return catalog.Chains.Count > 0 ? catalog : throw new OfflineException(timeline.Length == 0
            ? $"there is no backup in {location}: use the location in the server's --backup-to flag"
            : $"there is no timeline {timeline} in {location}: `etcdutl backup list` shows them");
    }

    /// <summary>Returns the user's command line for a moment of one chain, which works on every member.</summary>
    private static string CommandFor(Chain chain, RestoreTarget target, string command, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        IEnumerable<string> kept = flags.Flags.Select(static flag => flag.Name).Where(flags.IsSet)
            .Except([At.Name, "rev", "revision", Timeline.Name, .. Credentials])
            .Select(name => $"--{name}={ShellText.Quote(flags.Text(name))}");
        string again = string.Join(' ', [command, .. invocation.Arguments.Select(ShellText.Quote), .. kept]);
        string moment = target.Time is { } time
            ? $"--at={BackupTime.Show(time)}"
            : $"--revision={target.Revision ?? chain.LastRevision}";
        return $"{again} {moment} --timeline={chain.Timeline.Name}";
    }
}
