using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Commands;

/// <summary>The history command.</summary>
internal static class HistoryCommands
{
    private const int ChangesPerInquiry = 4096;

    /// <summary>history.</summary>
    public static Command<CtlContext> History { get; } = new()
    {
        Usage = "history [options] <key>",
        NeedsFullName = true,
        Summary = "Shows the history of a key, prefix or Kubernetes object, newest change first",
        Description =
            """
            Each line shows the revision, the time (or - if it is not known), the kind of change and the value. To see a
            long value in full, run `get KEY --rev REVISION`. A change of a Kubernetes object is shown as a diff of its
            YAML. With -w json, values are as they are stored, including Secrets.
            The cluster has no changes before its last compaction. Only netcd members know times, to about a second.
            With --backup, the command needs no server, and times are those of the recording. It exits with status 1 if
            it finds no change, or if the backup has a gap.
            --prefix, --k8s-namespace and --k8s-object select keys as in `undelete`. Each line then ends with its key,
            and only the changes of the selected object itself are shown in full.

              etcdctl history /app/limit --backup s3://bucket/prod
              etcdctl history --k8s-namespace shop --k8s-object deploy/web
            """,
        Flags =
        [
            Flag.Switch("prefix", "show the changes of the keys that have the given prefix"),
            KeySelection.NamespaceFlag,
            KeySelection.ObjectFlag,
            .. BackupPast.Flags,
            ObjectText.Reveal,
        ],
        Run = HistoryAsync,
    };

    private static async Task<int> HistoryAsync(CtlContext context, Invocation invocation)
    {
        KeySelection selection = KeySelection.Of(invocation, "history");
        ByteString key = selection.Key;
        BackupPast? backup = BackupPast.Of(context, invocation);
        await using CtlSession session = backup is null
            ? await CtlSession.OpenAsync(context, invocation, expectsRefusals: true)
            : CtlSession.Prepare(context, invocation);
        var printer = new HistoryPrinter(context.Out, session.Printer.Format, ObjectText.Of(invocation.Flags));
        using var changes = new KeyChanges(key);
        Chain? newest = null;
        if (selection.IsPrefix)
        {
            using var reader = new TimelineReader(backup is null ? session.Client : null, backup, selection);
            await session.TryAsync(PrintSelectionAsync(reader, printer, isExact: backup is not null));
            (newest, changes.CompactedAt) = (reader.Newest, reader.Timelines.CompactedAt);
            changes.Gaps.AddRange(reader.Gaps);
        }
        else if (backup is null)
        {
            await session.TryAsync(FromClusterAsync(session, key, changes, printer));
        }
        else
        {
            newest = await FromBackupAsync(backup, changes, printer);
        }

        string[] gaps =
        [
            .. changes.Gaps.Select(static gap => $"it lacks the changes from revision {gap.First} to {gap.Last}"),
            .. ((string?[])[backup?.Lack, backup?.Loss]).OfType<string>().Distinct(),
        ];
        printer.End(changes.CompactedAt, isComplete: gaps.Length == 0, newest);
        context.Out.Flush();

        // JSON has fields for what the notes say.
        foreach (string note in session.Printer.Format == OutputFormat.Json ? [] : Notes(printer, newest))
        {
            context.Warn(note);
        }

        if (changes.CompactedAt > 0 && backup?.Lack is null)
        {
            context.Warn($"The changes before revision {changes.CompactedAt} " + (backup is null
                ? $"are compacted. {BackupPast.Hint}."
                : "were compacted before the backup's oldest changes."));
        }

        string since = changes.CompactedAt > 0 ? $" since revision {changes.CompactedAt}" : "";
        return gaps.Length > 0
            ? throw new CommandException(
                ExitCode.Error, $"the history is incomplete, because the backup has a gap: {string.Join("; ", gaps)}")
            : printer.Count > 0 ? ExitCode.Success
            : throw new CommandException(ExitCode.Error, $"no history for {GoQuote.Quote(key.ToStringUtf8())}{since}");
    }

    /// <summary>Prints the changes of several keys, and returns their number.</summary>
    private static async Task<long> PrintSelectionAsync(TimelineReader reader, HistoryPrinter printer, bool isExact)
    {
        KeyTimelines timelines = reader.Timelines;
        foreach ((ByteString key, long revision) in (await reader.RelatedKeysAsync())
            .SelectMany(key => timelines.RevisionsOf(key).Select(revision => (Key: key, Revision: revision)))
            .OrderByDescending(static change => change.Revision).ThenBy(static it => it.Key, KeySelection.KeyOrder))
        {
            KeyValue[] last = [.. timelines.NewestFirst(key, revision).Take(2)];
            printer.PrintNamed(last[0], timelines.TimeOf(revision), isExact);
            if (key == reader.Subject)
            {
                printer.PrintDifference(last.ElementAtOrDefault(1), last[0]);
            }
        }

        return printer.Count;
    }

    /// <summary>Prints the changes, and returns their number.</summary>
    private static async Task<long> FromClusterAsync(
        CtlSession session, ByteString key, KeyChanges changes, HistoryPrinter printer)
    {
        await new KeyPast(session.Client).ReadChangesAsync(key, changes);
        var members = new MemberTimes(session.Client);

        // The changes are read a second time, so that the values of a whole inquiry are never in memory.
        using IEnumerator<KeyChange> change = changes.NewestFirst().GetEnumerator();
        IEnumerable<long> revisions = changes.NewestFirst().Select(static each => each.Pair.ModRevision);
        foreach (long[] inquiry in revisions.Chunk(ChangesPerInquiry))
        {
            foreach (DateTimeOffset? time in await members.TimesOfAsync(inquiry))
            {
                change.MoveNext();
                printer.Print(change.Current.Pair, time, isExact: false);
            }
        }

        return printer.Count;
    }

    /// <summary>Prints the changes, and returns the chain with which the backup ends.</summary>
    private static async Task<Chain> FromBackupAsync(BackupPast backup, KeyChanges changes, HistoryPrinter printer)
    {
        Chain newest = await backup.NewestAsync();
        await backup.ReadAsync(changes);
        foreach (KeyChange change in changes.NewestFirst())
        {
            printer.Print(change.Pair, change.Time, isExact: true);
        }

        return newest;
    }

    /// <summary>Says how exact the times are, and where a backup ends.</summary>
    private static IEnumerable<string> Notes(HistoryPrinter printer, Chain? newest)
    {
        if (printer.Count > printer.Undated)
        {
            yield return newest is null ? MemberTimes.Accuracy : BackupPast.Accuracy;
        }

        if (printer.Undated > 0)
        {
            yield return newest is null
                ? "Some times are unknown, because a member has restarted since or runs etcd. Try --backup."
                : "Some times are unknown, because those changes were made while the backup was not recording.";
        }

        if (newest is not null)
        {
            yield return $"The backup ends at revision {newest.LastRevision}, at {BackupTime.Show(newest.End)}.";
        }
    }
}
