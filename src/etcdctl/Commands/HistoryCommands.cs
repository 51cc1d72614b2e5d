using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;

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
        Summary = "Shows the history of a key, newest change first",
        Description =
            """
            Each line shows the revision, the time (or - if it is not known), the kind of change and the value. To see a
            long value in full, run `get KEY --rev REVISION`. A change of a Kubernetes object is shown as a diff of its
            YAML. With -w json, values are as they are stored, including Secrets.
            The cluster has no changes before its last compaction, and only netcd members know times. With --backup, the
            command needs no server. It exits with status 1 if it finds no change, or if the backup has a gap.

              etcdctl history /app/limit --backup s3://bucket/prod
            """,
        Flags = [.. BackupPast.Flags, ObjectText.Reveal],
        Run = HistoryAsync,
    };

    private static async Task<int> HistoryAsync(CtlContext context, Invocation invocation)
    {
        ByteString key = invocation.Arguments is [var argument]
            ? KvArguments.BytesOf(argument)
            : throw CommandException.BadArguments("history command needs one argument, the key");
        BackupPast? backup = BackupPast.Of(context, invocation);
        await using CtlSession session =
            backup is null ? await CtlSession.OpenAsync(context, invocation) : CtlSession.Prepare(context, invocation);
        var printer = new HistoryPrinter(context.Out, session.Printer.Format, ObjectText.Of(invocation.Flags));
        using var changes = new KeyChanges(key);
        string limits = backup is null
            ? await session.TryAsync(FromClusterAsync(session, key, changes, printer))
            : await FromBackupAsync(backup, changes, printer);
        string[] gaps =
        [
            .. changes.Gaps.Select(static gap => $"it lacks the changes from revision {gap.First} to {gap.Last}"),
            .. backup?.Loss is { } loss ? (string[])[loss] : [],
        ];
        printer.End(changes.CompactedAt, isComplete: gaps.Length == 0);
        if (limits.Length > 0)
        {
            context.Warn(limits);
        }

        return gaps.Length > 0
            ? throw new CommandException(
                ExitCode.Error, $"the history is incomplete, because the backup has a gap: {string.Join("; ", gaps)}")
            : printer.Count > 0 ? ExitCode.Success
            : throw new CommandException(
                ExitCode.Error,
                $"no history for {GoQuote.Quote(key.ToStringUtf8())}"
                + (changes.CompactedAt > 0 ? $" since revision {changes.CompactedAt}; earlier revisions are compacted" : ""));
    }

    /// <summary>Prints the changes, and returns the lines that say how complete and exact they are.</summary>
    private static async Task<string> FromClusterAsync(
        CtlSession session, ByteString key, KeyChanges changes, HistoryPrinter printer)
    {
        await new KeyPast(session.Client).ReadChangesAsync(key, changes);
        var members = new MemberTimes(session.Client);

        // The values are read a second time, so that a whole inquiry's worth of them is never in memory.
        using IEnumerator<KeyChange> change = changes.NewestFirst().GetEnumerator();
        foreach (long[] revisions in changes.NewestFirst().Select(static c => c.Pair.ModRevision).Chunk(ChangesPerInquiry))
        {
            foreach (DateTimeOffset? time in await members.TimesOfAsync(revisions))
            {
                change.MoveNext();
                printer.Print(change.Current.Pair, time, isExact: false);
            }
        }

        return Lines(
            printer.Count > printer.Undated ? MemberTimes.Accuracy : null,
            printer.Undated > 0 ? "Only a netcd member that has run since a change knows its time." : null,
            changes.CompactedAt > 0 ? $"The changes before revision {changes.CompactedAt} are compacted." : null,
            changes.CompactedAt > 0 || printer.Undated > 0 ? $"{BackupPast.Hint}." : null);
    }

    /// <inheritdoc cref="FromClusterAsync"/>
    private static async Task<string> FromBackupAsync(BackupPast backup, KeyChanges changes, HistoryPrinter printer)
    {
        Chain newest = await backup.NewestAsync();
        await backup.ReadAllAsync(newest, changes);
        foreach (KeyChange change in changes.NewestFirst())
        {
            printer.Print(change.Pair, change.Time, isExact: true);
        }

        return Lines(
            printer.Count > printer.Undated ? BackupPast.Accuracy : null,
            printer.Undated > 0 ? "A change without a time comes from a full copy, and happened before it." : null,
            $"The backup has the changes from revision {Math.Max(1, changes.CompactedAt)} to {newest.LastRevision}, "
            + $"and ends at {BackupTime.Show(newest.End)}.");
    }

    private static string Lines(params string?[] lines) => string.Join('\n', lines.OfType<string>());
}
