using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Session;
using Netcd.Etcdctl.Transfer;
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
    private long _since;
    private int _restored;
    private int _skipped;

    public static Command<CtlContext> Undelete { get; } = new()
    {
        Usage = "undelete [options] <key>",
        NeedsFullName = true,
        Summary = "Restores a deleted key to its last value",
        Description =
            """
            A key can be restored until its last value is compacted. After that, use `export --from` and `import`.
            Existing keys are not changed. If a prefix has had separate deletions, some may have been intended, so the
            command lists them and you choose with --rev or --since.
            A key gets its lease back if that lease still exists. With --prefix, released locks and keys whose lease is
            gone are listed and skipped, because they would never expire and a lock would stay taken.
            Exits with status 0 only if it restores a key, and every chosen key that it does not skip.

              etcdctl undelete --prefix --dry-run config/
              etcdctl undelete --prefix --rev 1234 config/
              etcdctl undelete --prefix --since 10m config/
            """,
        Flags =
        [
            Flag.Switch("prefix", "restore deleted keys that have the given prefix"),
            Flag.Number("rev", "restore only the keys whose last deletion has this revision"),
            Flag.Text(
                "since", "restore the keys deleted since this revision (1 means all), or since an age such as 10m"),
            Flag.Switch("dry-run", "list the keys that would be restored without restoring them"),
            Flag.Switch("include-expired", "with --prefix, also restore released locks and keys whose lease is gone"),
        ],
        Run = RunAsync,
    };

    private string? Import => _commands.Complete("etcdctl import");

    private string BackupAdvice =>
        ". Get them from a continuous backup, or from a snapshot (without --at):\n"
        + $"  etcdctl export {(argument.StartsWith('-') ? "--prefix=" : "")}{ShellText.Quote(_key.Span)} "
        + $"--from BACKUP --at TIME | {Import} {(_isPrefix ? "" : $"--only={ShellText.Quote(_key.Span)} ")}-";

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        if (invocation.Arguments is not [var argument])
        {
            throw CommandException.BadArguments("undelete command needs one argument, the key");
        }

        if (flags.IsSet("rev") && (flags.IsSet("since") || flags.Int64("rev") <= 0))
        {
            throw CommandException.BadArguments("give a positive revision in either --rev or --since");
        }

        SinceArgument? since = flags.IsSet("since") ? SinceArgument.Parse(flags.Text("since")) : null;
        var command = new UndeleteCommand(context, flags, argument);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        return await session.TryAsync(command.RestoreAsync(session, since), explain: error =>
            error == EtcdError.Compacted.Message() ? $"the keys were just compacted{command.BackupAdvice}"
            : command._restored > 0 ? $"{error}; run the command again to restore the rest"
            : error);
    }

    private static string NameOf(ByteString key) => TerminalText.Printable(key.ToStringUtf8());

    private async Task<int> RestoreAsync(CtlSession session, SinceArgument? since)
    {
        _since = since is null ? 0 : await since.RevisionAsync(session.Client);
        var past = new KeyPast(session.Client);
        var undeletion = new Undeletion(new BulkKv(session.Client));
        KeyRange range = _isPrefix ? KeyRange.Prefix(_key) : KeyRange.One(_key);
        await past.ScanAsync(range, onlyDeletions: true, undeletion.Add);
        if (!_isPrefix && undeletion.Count == 0 && argument.Contains('/'))
        {
            context.Warn($"To restore the keys that begin with {GoQuote.Quote(_key.Span)}, add --prefix.");
        }

        ILookup<TombstoneState, Tombstone> chosen =
            Choose(await undeletion.InspectAsync(past.CompactedAt)).ToLookup(static gone => gone.State);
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
            await WriteAsync(session, keys);
        }

        return Finish(chosen[TombstoneState.Compacted].Count(), past.CompactedAt);
    }

    private async Task WriteAsync(CtlSession session, List<Tombstone> keys)
    {
        using var interrupted = new CancellationTokenSource();
        using var values = new ValueSpool();
        var restoration = new Restoration(new BulkKv(session.Client, interrupted.Token), values);
        var line = new ProgressLine(context, "read");
        await restoration.ReadAsync(keys, done => line.ShowCount(done, keys.Count));
        line.End();
        using IDisposable signals = context.Interrupts.Catch(interrupted.Cancel);
        try
        {
            await restoration.WriteAsync((write, outcome) => Report(write.Key, outcome));
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            throw new CommandException(ExitCode.Signaled, "interrupted; run the command again to restore the rest");
        }
        finally
        {
            // The writes so far may have set off a compaction, after which a second run would find nothing.
            if (restoration.Finished > 0 && restoration.Finished < keys.Count)
            {
                string path = ShellText.Quote(Save(restoration.Remaining));
                context.Warn(
                    $"The {keys.Count - restoration.Finished} remaining keys are saved, unencrypted, in case their "
                    + $"history is compacted. To write them, run:\n  {Import} {path}");
            }
        }
    }

    /// <summary>Writes an export that only the user can read, and returns its path.</summary>
    private string Save(IEnumerable<GuardedWrite> writes)
    {
        string path = Path.GetTempFileName();
        using FileStream file = File.OpenWrite(path);
        var export = new ExportWriter(new TextOutput(file, isTerminal: false), _key);
        foreach (GuardedWrite write in writes)
        {
            export.Write(new KeyValue { Key = write.Key, Value = write.Value, Lease = write.Lease });
        }

        export.End();
        return path;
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

        long first = Math.Max(flags.Int64("rev"), _since);
        bool mayMissKeys = compactedAt > 0 && first <= compactedAt;
        if (_restored > 0)
        {
            if (_isPrefix && mayMissKeys)
            {
                context.Complain($"Keys deleted before the compaction at revision {compactedAt} cannot be found.\n");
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
