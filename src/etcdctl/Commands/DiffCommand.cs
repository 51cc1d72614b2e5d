using System.Globalization;
using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Restoring;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Commands;

/// <summary>The diff command.</summary>
internal sealed class DiffCommand(CtlContext context, KeySelection selection, ChangePrinter printer)
{
    /// <summary>A backup that ends earlier than this is too old to stand for the present.</summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromMinutes(1);

    /// <summary>diff.</summary>
    public static Command<CtlContext> Diff { get; } = new()
    {
        Usage = "diff --from=<revision or time> [options] [prefix]",
        NeedsFullName = true,
        Summary = "Shows how keys differ between two revisions or times",
        Description =
            """
            Exits with status 0 if nothing differs, 1 if something does, and 2 or higher after an error. The cluster has
            no revisions before its last compaction. Only netcd members know times, to about a second. With --backup,
            the command needs no server, and times are those of the recording.
            Kubernetes objects are compared as YAML, and other binary values are shown in base64. Supports -w simple and
            -w json. With -w json, values are as they are stored, including Secrets.

              etcdctl diff /app/ --from "10 minutes ago"
              etcdctl diff --k8s-namespace shop --from "2026-03-01 10:00" --to "2026-03-01 10:05" --backup /backups
            """,
        ErrorCode = ExitCode.BadConnection,
        Flags =
        [
            Flag.Text(
                "from", "the older revision, or a time such as \"10 minutes ago\" or \"2026-03-01 14:30\" (local)"),
            Flag.Text("to", "the newer revision or time (0 means the newest revision)", "0"),
            KeySelection.NamespaceFlag,
            KeySelection.ObjectFlag,
            .. BackupPast.Flags,
            ObjectText.Reveal,
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        RestoreTarget from = flags.IsSet("from") ? MomentOf(context, flags, "from") : new();
        RestoreTarget to = MomentOf(context, flags, "to");
        if (from == new RestoreTarget() || invocation.Arguments.Count > 1)
        {
            throw CommandException.BadArguments(
                "diff needs a revision or a time in --from, which `etcdctl history KEY` shows, and at most one prefix");
        }

        ByteString prefix = KvArguments.BytesOf(invocation.Arguments is [var given] ? given : "");
        var selection = KeySelection.Of(prefix, flags);
        BackupPast? backup = BackupPast.Of(context, invocation);
        await using CtlSession session = backup is null
            ? await CtlSession.OpenAsync(context, invocation, expectsRefusals: true)
            : CtlSession.Prepare(context, invocation);
        var printer = new ChangePrinter(context.Out, session.Printer.Format, "diff") { Objects = ObjectText.Of(flags) };
        if (selection.Object is not null)
        {
            using var reader = new TimelineReader(backup is null ? session.Client : null, backup, selection);
            selection = selection with { Only = await session.TryAsync(reader.RelatedKeysAsync()) };
        }

        var command = new DiffCommand(context, selection, printer);
        string note = backup is not null
            ? await command.FromBackupAsync(backup, from, to)
            : await session.TryAsync(command.FromClusterAsync(session.Client, from, to), explain: static error =>
                error == EtcdError.Compacted.Message() ? $"{error}. {BackupPast.Hint}" : error);
        printer.End();
        if (note.Length > 0 && context.Error.IsTerminal)
        {
            context.Warn(note);
        }

        return printer.HasPrinted ? ExitCode.Error : ExitCode.Success;
    }

    private static RestoreTarget MomentOf(CtlContext context, FlagValues flags, string name) =>
        long.TryParse(flags.Text(name), CultureInfo.InvariantCulture, out long revision)
            ? new(Revision: revision > 0 ? revision : null)
            : new(MomentText.Parse(
                flags.Text(name), context.Clock.GetUtcNow(), context.Environment.GetValueOrDefault("TZ"), name));

    private static async Task<KeyValue?> NextAsync(IAsyncEnumerator<KeyValue> pairs) =>
        await pairs.MoveNextAsync() ? pairs.Current : null;

    /// <summary>Prints the differences, and returns a note for a terminal on what was compared.</summary>
    private async Task<string> FromBackupAsync(BackupPast backup, RestoreTarget from, RestoreTarget to)
    {
        using var versions = new KeyVersions();
        var recorded = new RecordedVersions(selection, versions);
        (long start, long cut) = (0, 0);
        var read =
            await backup.ReadStatesAsync(from, to, recorded, () => (start, cut) = (recorded.Start, versions.End));
        foreach ((KeyVersion? before, KeyVersion? after) in versions.LastOfEachKey(
            version => version.Position >= start && version.Position < cut,
            version => version.Position >= recorded.Start))
        {
            if (before != after)
            {
                Print(Load(before), Load(after));
            }
        }

        if (to == new RestoreTarget() && context.Clock.GetUtcNow() - read.End > MaxLag)
        {
            context.Warn($"The backup ends at {BackupTime.Show(read.End)}, so any later change is not shown.");
        }

        return $"Compared revision {read.From} with revision {read.To}."
            + ((from.Time ?? to.Time) is null ? "" : $" {BackupPast.Accuracy}");

        KeyValue? Load(KeyVersion? version) => version is { IsDeletion: false } put ? versions.Load(put) : null;
    }

    /// <inheritdoc cref="FromBackupAsync"/>
    private async Task<string> FromClusterAsync(EtcdClient client, RestoreTarget from, RestoreTarget to)
    {
        var kv = new BulkKv(client);
        var older = new SelectionScan(kv, selection, await RevisionAsync(client, from));
        var newer = new SelectionScan(kv, selection, await RevisionAsync(client, to));
        await using IAsyncEnumerator<KeyValue> old = older.ReadAsync().GetAsyncEnumerator();
        await using IAsyncEnumerator<KeyValue> now = newer.ReadAsync().GetAsyncEnumerator();
        KeyValue? before = await NextAsync(old);
        KeyValue? after = await NextAsync(now);
        while (before is not null || after is not null)
        {
            int order = before is null ? 1 : after is null ? -1 : before.Key.Span.SequenceCompareTo(after.Key.Span);
            Print(order <= 0 ? before : null, order >= 0 ? after : null);
            before = order <= 0 ? await NextAsync(old) : before;
            after = order >= 0 ? await NextAsync(now) : after;
        }

        return (from.Time ?? to.Time) is null
            ? ""
            : $"Compared revision {older.Revision} with revision {newer.Revision}. {MemberTimes.Accuracy}";
    }

    private async Task<long> RevisionAsync(EtcdClient client, RestoreTarget moment)
    {
        if (moment.Time is not { } time)
        {
            return moment.Revision ?? 0;
        }

        TimeSpan age = context.Clock.GetUtcNow() - time;
        return age < TimeSpan.Zero ? throw CommandException.BadArguments($"{BackupTime.Show(time)} is in the future")
            : await new MemberTimes(client).FirstWithinAsync(age) is > 0 and var first ? first - 1
            : throw new CommandException(
                ExitCode.Error,
                $"no member knows the revision at {BackupTime.Show(time)}, which takes netcd 0.7 or later and no "
                + $"restart since then. {BackupPast.Hint}");
    }

    private void Print(KeyValue? before, KeyValue? after)
    {
        if (!Equals(before, after))
        {
            string kind = after is null ? "deleted" : before is null ? "created" : "changed";
            printer.Print(kind, (before ?? after)!.Key, EntryOf(before), EntryOf(after));
        }

        static EtcdEntry? EntryOf(KeyValue? pair) => pair is null ? null : new(pair.Key, pair.Value, pair.ModRevision);
    }
}
