using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Session;
using Netcd.Primitives;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Commands;

/// <summary>The undelete command.</summary>
internal sealed class UndeleteCommand(CtlContext context, FlagValues flags, string argument)
{
    private const int MaxListedDeletions = 20;
    private const int MaxListedKeys = 3;

    private readonly ByteString _key = KvArguments.BytesOf(argument);
    private readonly bool _isPrefix = flags.Bool("prefix");
    private readonly SuggestedCommands _commands = new(flags, context.Environment);
    private readonly Dictionary<ByteString, KeyVersion> _recordedValues = [];
    private RecordedPast? _recorded;
    private long _since;
    private int _restored;
    private int _skipped;

    public static Command<CtlContext> Undelete { get; } = new()
    {
        Usage = "undelete [options] <key>",
        NeedsFullName = true,
        Summary = "Restores a deleted key, prefix or Kubernetes namespace",
        Description =
            """
            A key can be restored until its last value is compacted. After that, add --backup.
            Existing keys are not changed. If a prefix has had separate deletions, some may have been intended, so the
            command lists them and you choose with --rev or --since.
            A key gets its lease back if that lease still exists. With --prefix, released locks and keys whose lease is
            gone are listed and skipped, because they would never expire and a lock would stay taken.
            --k8s-namespace needs no key. It restores the state from just before the namespace's deletion began, or from
            before --since. It skips events, expired leases, and Services whose address or node port is in use again.
            Exits with status 0 only if it restores a key, and every chosen key that it does not skip.

              etcdctl undelete --prefix --dry-run config/
              etcdctl undelete --prefix --rev 1234 config/
              etcdctl undelete --prefix --since 10m config/
              etcdctl undelete --k8s-namespace shop --backup s3://bucket/prod
            """,
        Flags =
        [
            Flag.Switch("prefix", "restore deleted keys that have the given prefix"),
            Flag.Number("rev", "restore only the keys whose last deletion has this revision"),
            Flag.Text(
                "since", "restore the keys deleted since this revision (1 means all), or since an age such as 10m"),
            Flag.Switch("dry-run", "list the keys that would be restored without restoring them"),
            Flag.Switch("include-expired", "also restore released locks, events, and keys whose lease is gone"),
            KeySelection.NamespaceFlag,
            .. BackupPast.Flags,
        ],
        Run = RunAsync,
    };

    private string? Import => _commands.Complete("etcdctl import");

    private string BackupAdvice =>
        (_recorded is null
            ? $". {BackupPast.Hint}. Or get them from a backup or a snapshot (without --at) with:\n"
            : $", and {_recorded.Beginning}. Get them from an earlier state with:\n")
        + $"  etcdctl export {(argument.StartsWith('-') ? "--prefix=" : "")}{ShellText.Quote(_key.Span)} "
        + $"--from BACKUP --at TIME | {Import} {(_isPrefix ? "" : $"--only={ShellText.Quote(_key.Span)} ")}-";

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        bool isNamespace = flags.IsSet(KeySelection.NamespaceFlag.Name);
        string argument = invocation.Arguments is [var given] ? given
            : isNamespace && invocation.Arguments is [] ? ""
            : throw CommandException.BadArguments("undelete command needs one argument, the key");
        if (flags.IsSet("rev") && (flags.IsSet("since") || flags.Int64("rev") <= 0))
        {
            throw CommandException.BadArguments("give a positive revision in either --rev or --since");
        }

        SinceArgument? since = flags.IsSet("since") ? SinceArgument.Parse(flags.Text("since")) : null;
        KeySelection selection = KeySelection.Of(KvArguments.BytesOf(argument), flags) with
        {
            IsPrefix = isNamespace || flags.Bool("prefix"),
        };
        if (selection.Namespace is { } space && (flags.IsSet("rev") || selection.Key != space.Below("")))
        {
            throw CommandException.BadArguments(
                "--k8s-namespace restores a whole namespace, so it takes neither --rev nor the prefix of a resource");
        }

        BackupPast? backup = BackupPast.Of(context, invocation);
        var command = new UndeleteCommand(context, flags, argument);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation, expectsRefusals: true);
        NamespaceUndelete? whole =
            isNamespace ? new(context, flags, session.Client, selection, command._commands) : null;
        return await session.TryAsync(
            whole?.RunAsync(backup, since) ?? command.RestoreAsync(session, selection, backup, since),
            explain: error => error == EtcdError.Compacted.Message()
                ? isNamespace ? $"{error}. {BackupPast.Hint}" : $"the keys were just compacted{command.BackupAdvice}"
                : (whole?.Restored.Count ?? command._restored) > 0
                    ? $"{error}; run the command again to restore the rest"
                : error);
    }

    private static string NameOf(ByteString key) => TerminalText.Printable(key.ToStringUtf8());

    private async Task<int> RestoreAsync(
        CtlSession session, KeySelection selection, BackupPast? backup, SinceArgument? since)
    {
        using RecordedPast? recorded = _recorded = backup is null ? null : new(session.Client, backup, selection);
        var undeletion = new Undeletion(new BulkKv(session.Client));
        long compactedAt = recorded is null
            ? await CollectFromClusterAsync(session, selection, since, undeletion)
            : await CollectFromBackupAsync(recorded, since, undeletion);
        if (!_isPrefix && undeletion.Count == 0 && argument.Contains('/'))
        {
            context.Warn($"To restore the keys that begin with {GoQuote.Quote(_key.Span)}, add --prefix.");
        }

        ILookup<TombstoneState, Tombstone> chosen =
            Choose(await undeletion.InspectAsync(compactedAt)).ToLookup(static gone => gone.State);
        foreach (Tombstone present in chosen[TombstoneState.Exists])
        {
            context.Complain($"Skipped {NameOf(present.Key)}: it exists again.\n");
        }

        List<Tombstone> keys = [.. chosen[TombstoneState.Restorable]];
        foreach (Tombstone expired in chosen[TombstoneState.Expired])
        {
            if (_isPrefix && !flags.Bool("include-expired"))
            {
                Report(expired.Key, WriteOutcome.LeaseExpired);
            }
            else
            {
                keys.Add(expired);
            }
        }

        await new TerminatingWarning(context, session.Client, _commands).PrintAsync(keys);
        if (flags.Bool("dry-run"))
        {
            keys.ForEach(gone => Report(gone.Key, WriteOutcome.Written));
        }
        else
        {
            await WriteAsync(session, selection, keys);
        }

        return Finish(chosen[TombstoneState.Compacted].Count(), compactedAt);
    }

    /// <summary>Collects the deletions, and returns the revision before which they are not known.</summary>
    private async Task<long> CollectFromClusterAsync(
        CtlSession session, KeySelection selection, SinceArgument? since, Undeletion undeletion)
    {
        _since = since is null ? 0 : await since.RevisionAsync(session.Client);
        var past = new KeyPast(session.Client);
        await past.ScanAsync(selection.Range, onlyDeletions: true, undeletion.Add);
        return past.CompactedAt;
    }

    /// <inheritdoc cref="CollectFromClusterAsync"/>
    private async Task<long> CollectFromBackupAsync(RecordedPast recorded, SinceArgument? since, Undeletion undeletion)
    {
        // A single key needs only its last deletion. The deletions below a prefix may be of any age.
        await recorded.ReadAsync(
            flags.IsSet("rev") ? new(flags.Int64("rev"), default) : since,
            context.Clock.GetUtcNow(),
            _isPrefix ? null : () => recorded.Deletions().Any(
                last => last.Deletion.PrevKv is not null && last.Deletion.Kv.ModRevision > recorded.CompactedAt));
        _since = since is null ? 0 : recorded.Since;
        long newest = 0;
        foreach ((Event deletion, KeyVersion value) in recorded.Deletions())
        {
            undeletion.Add(deletion);
            _recordedValues[deletion.Kv.Key] = value;
            newest = Math.Max(newest, deletion.Kv.ModRevision);
        }

        // A key may have been written and deleted again in the revisions that are missing.
        bool isChosen = flags.IsSet("rev") || flags.IsSet("since");
        return recorded.Ending is { } ending && (!isChosen || Math.Max(flags.Int64("rev"), _since) > newest)
            ? throw new CommandException(
                ExitCode.Error,
                $"{ending}, so the last deletions may be missing. Nothing was restored"
                + (newest > 0 ? $". To restore the last deletion that the backup has, add --rev {newest}" : ""))
            : recorded.CompactedAt;
    }

    private async Task WriteAsync(CtlSession session, KeySelection selection, List<Tombstone> keys)
    {
        using var writer = new UndeleteWriter(context, session.Client, selection, _commands);
        if (_recorded is { } recorded)
        {
            keys.ForEach(gone =>
                writer.Restoration.Add(gone, writer.Values.Add(recorded.Load(_recordedValues[gone.Key]).Value.Span)));
        }
        else
        {
            var line = new ProgressLine(context, "read");
            await writer.Restoration.ReadAsync(keys, done => line.ShowCount(done, keys.Count));
            line.End();
        }

        await writer.WriteAsync([keys.Count], TimeSpan.Zero, Report);
    }

    /// <param name="all">The deleted keys, newest deletion first.</param>
    private List<Tombstone> Choose(List<Tombstone> all)
    {
        if (flags.IsSet("rev") || flags.IsSet("since"))
        {
            long only = flags.Int64("rev");
            return all.FindAll(gone => only > 0 ? gone.Revision == only : gone.Revision >= _since);
        }

        // A deletion that is already undone counts too. Otherwise, a second run would revive the one before it.
        long newest = all.Find(static gone => gone.State != TombstoneState.Expired)?.Revision ?? 0;
        IGrouping<long, Tombstone>[] open =
            [.. all.Where(static key => key.State == TombstoneState.Restorable).GroupBy(static key => key.Revision)];
        if (open.All(deletion => deletion.Key == newest))
        {
            return all;
        }

        int listed = flags.Bool("dry-run") ? open.Length : MaxListedDeletions;
        foreach (IGrouping<long, Tombstone> deletion in open.Take(listed))
        {
            int more = deletion.Count() - MaxListedKeys;
            string names = string.Join(", ", deletion.Take(MaxListedKeys).Select(static gone => NameOf(gone.Key)));
            context.Warn($"Revision {deletion.Key} deleted {names}{(more > 0 ? $" and {more} more" : "")}");
        }

        if (open.Length > listed)
        {
            context.Warn($"To list all {open.Length} deletions, add --dry-run.");
        }

        string problem = open[0].Key == newest
            ? "these deletions are separate"
            : $"the last deletion (revision {newest}) is already undone";
        throw new CommandException(
            ExitCode.Error,
            $"{problem}, so nothing was restored. Choose one, as in --rev {open[0].Key}, or use --since REVISION");
    }

    private void Report(ByteString key, WriteOutcome outcome)
    {
        _restored += outcome == WriteOutcome.Written ? 1 : 0;
        if (outcome == WriteOutcome.LeaseExpired)
        {
            _skipped++;
            context.Complain($"Skipped {NameOf(key)}: its lease is gone, or it is a released lock.\n");
        }
        else
        {
            string note = outcome == WriteOutcome.Written ? "" : " exists again and was not changed";
            context.Out.Line(NameOf(key) + note);
        }
    }

    private int Finish(int lost, long compactedAt)
    {
        if (_skipped > 0)
        {
            context.Complain("To restore the skipped keys too, add --include-expired.\n");
        }

        if (lost > 0)
        {
            throw new CommandException(
                ExitCode.Error,
                $"{lost} of {_restored + lost} deleted keys cannot be restored: their values are compacted"
                + BackupAdvice);
        }

        if (_recorded?.Ending is { } ending && flags.IsSet("since"))
        {
            throw new CommandException(ExitCode.Error, $"{ending}, so later deletions were not restored");
        }

        long first = Math.Max(flags.Int64("rev"), _since);
        bool mayMissKeys = compactedAt > 0 && first <= compactedAt;
        if (_restored > 0)
        {
            if (_isPrefix && mayMissKeys && first > 0 && _recorded is { IsCut: true })
            {
                throw new CommandException(
                    ExitCode.Error, $"{_recorded.Beginning}, so earlier deletions were not restored");
            }

            if (_isPrefix && mayMissKeys)
            {
                string reason = _recorded is null ? $". {BackupPast.Hint}" : $": {_recorded.Beginning}";
                context.Complain(
                    $"Keys deleted before the compaction at revision {compactedAt} cannot be found{reason}.\n");
            }

            return ExitCode.Success;
        }

        string when = first == 0 ? "" : $" {(flags.IsSet("rev") ? "at" : "since")} revision {first}";
        string problem = _skipped > 0
            ? "all deleted keys were skipped"
            : $"no deleted key {(_isPrefix ? "begins with" : "is named")} {GoQuote.Quote(_key.Span)}{when}";
        throw new CommandException(ExitCode.Error, mayMissKeys
            ? $"{problem}; keys deleted before revision {compactedAt} have been compacted{BackupAdvice}"
            : problem);
    }
}
