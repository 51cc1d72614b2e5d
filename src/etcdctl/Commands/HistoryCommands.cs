using System.Text;
using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Client.Watch;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;

namespace Netcd.Etcdctl.Commands;

/// <summary>history and undelete: what keys were, as far back as the last compaction.</summary>
internal static class HistoryCommands
{
    private const int LongestValue = 100;
    private const int ConcurrentRestores = 32;

    private enum Outcome
    {
        Exists,
        Restored,
        Recreated,
        Compacted,
        Expired,
    }

    /// <summary>history.</summary>
    public static Command<CtlContext> History { get; } = new()
    {
        Usage = "history <key>",
        NeedsFullName = true,
        Summary = "Shows the history of a key, newest change first",
        Description =
            "Each line shows the revision, the kind of change and the value. To see a long value in full, run `get KEY "
            + "--rev REVISION`. Compacted revisions are not available.",
        Run = HistoryAsync,
    };

    /// <summary>undelete.</summary>
    public static Command<CtlContext> Undelete { get; } = new()
    {
        Usage = "undelete [options] <key>",
        NeedsFullName = true,
        Summary = "Restores a deleted key to its last value",
        Description =
            """
            A key can be restored until its last value is compacted. Existing keys are not changed.
            A key gets its lease back if that lease still exists. With --prefix, released locks and keys whose lease is
            gone are listed and skipped, because they would never expire and a lock would stay taken.
            Exits with status 0 only if it restores a key, and every deleted key that it does not skip.

              etcdctl undelete --prefix --dry-run config/
              etcdctl undelete --prefix config/
            """,
        Flags =
        [
            Flag.Switch("prefix", "restore all deleted keys that have the given prefix"),
            Flag.Switch("dry-run", "list the keys that would be restored without restoring them"),
            Flag.Switch("include-expired", "with --prefix, also restore released locks and keys whose lease is gone"),
        ],
        Run = UndeleteAsync,
    };

    private static async Task<int> HistoryAsync(CtlContext context, Invocation invocation)
    {
        ByteString key = KeyOf(invocation, "history");
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        HistoryAnswer history = await TryAsync(session, new KeyPast(session.Client).ReadChangesAsync(key));
        await session.PrintAsync(new JsonAnswer<HistoryAnswer>(history, Write));
        if (history.Changes.Count == 0)
        {
            string since = history.CompactedAt > 0
                ? $" since revision {history.CompactedAt}; earlier revisions are compacted"
                : "";
            throw new CommandException(ExitCode.Error, $"no history for {GoQuote.Quote(key.ToStringUtf8())}{since}");
        }

        return history.IsComplete
            ? ExitCode.Success
            : throw new CommandException(
                ExitCode.Error,
                $"the history is too large; there are more changes before revision {history.Changes[^1].Revision}. "
                + "Read them with `etcdctl get KEY --rev REVISION`");
    }

    private static async Task<int> UndeleteAsync(CtlContext context, Invocation invocation)
    {
        ByteString key = KeyOf(invocation, "undelete");
        bool isPrefix = invocation.Flags.Bool("prefix");
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        var past = new KeyPast(session.Client);
        KeyRange range = isPrefix ? KeyRange.Prefix(key) : KeyRange.One(key);
        int done = 0;
        int lost = 0;
        int skipped = 0;
        foreach (var part in (await TryAsync(session, past.FindDeletionsAsync(range))).Chunk(ConcurrentRestores))
        {
            Task<Outcome>[] restores = [.. part.Select(gone => RestoreAsync(session, past, gone.Key, gone.Value))];
            Task<Outcome[]> all = Task.WhenAll(restores);
            await ((Task)all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // Keys that were restored are listed even if another key failed.
            foreach ((var gone, Task<Outcome> restore) in part.Zip(restores))
            {
                Outcome? outcome = restore.IsCompletedSuccessfully ? await restore : null;
                string name = TerminalText.Printable(gone.Key.ToStringUtf8());
                done += outcome == Outcome.Restored ? 1 : 0;
                lost += outcome == Outcome.Compacted ? 1 : 0;
                if (outcome is Outcome.Restored or Outcome.Recreated)
                {
                    context.Out.Line(outcome == Outcome.Restored ? name : $"{name} exists again and was not changed");
                }
                else if (outcome == Outcome.Expired)
                {
                    skipped++;
                    context.Complain($"Skipped {name}: its lease is gone, or it is a released lock.\n");
                }
            }

            await session.TryAsync(all, explain: static error => $"{error}; run the command again to restore the rest");
        }

        if (skipped > 0)
        {
            context.Complain("To restore the skipped keys too, add --include-expired.\n");
        }

        if (lost > 0)
        {
            throw new CommandException(
                ExitCode.Error, $"{lost} of {done + lost} deleted keys cannot be restored: their values are compacted");
        }

        if (done > 0 && isPrefix && past.CompactedAt > 0)
        {
            context.Complain($"Keys deleted before the compaction at revision {past.CompactedAt} cannot be found.\n");
        }

        if (done == 0 && skipped > 0)
        {
            throw new CommandException(ExitCode.Error, "all deleted keys were skipped");
        }

        string missing = $"no deleted key {(isPrefix ? "begins with" : "is named")} {GoQuote.Quote(key.Span)}";
        string why = past.CompactedAt > 0
            ? $"; keys deleted before revision {past.CompactedAt} have been compacted"
            : "";
        return done > 0 ? ExitCode.Success : throw new CommandException(ExitCode.Error, missing + why);
    }

    private static async Task<Outcome> RestoreAsync(CtlSession session, KeyPast past, ByteString key, long deletedAt)
    {
        if ((await session.Client.Kv.GetAsync(new RangeRequest { Key = key, CountOnly = true })).Count > 0)
        {
            return Outcome.Exists;
        }

        if (await past.ReadAsync(key, deletedAt - 1) is not { } last)
        {
            return Outcome.Compacted;
        }

        bool hasLease = last.Lease != 0 && (await session.Client.Leases.TimeToLiveAsync(last.Lease)).TTL >= 0;

        // The key of a lock or an election is named after its lease, which outlives the release of the lock.
        bool isLock = key.Span.EndsWith(Encoding.ASCII.GetBytes($"/{last.Lease:x}"));
        if (last.Lease != 0 && (!hasLease || isLock)
            && session.Flags.Bool("prefix") && !session.Flags.Bool("include-expired"))
        {
            return Outcome.Expired;
        }

        var put = new PutRequest { Key = key, Value = last.Value, Lease = hasLease ? last.Lease : 0 };
        var create = new TxnRequest
        {
            Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = 0 } },
            Success = { new RequestOp { RequestPut = put } },
        };
        return session.Flags.Bool("dry-run") || (await session.Client.Kv.TxnAsync(create)).Succeeded
            ? Outcome.Restored
            : Outcome.Recreated;
    }

    private static async Task<T> TryAsync<T>(CtlSession session, Task<T> call)
    {
        try
        {
            return await session.TryAsync(call);
        }
        catch (WatchCanceledException e)
        {
            throw new CommandException(ExitCode.Error, ErrorText.Of(new RpcException(e.Code, e.Message)));
        }
    }

    private static ByteString KeyOf(Invocation invocation, string command) =>
        invocation.Arguments.Count == 1 ? KvArguments.BytesOf(invocation.Arguments[0]) : throw CommandException.BadArguments($"{command} command needs one argument, the key");

    private static void Write(TextOutput output, HistoryAnswer history)
    {
        foreach (ChangeAnswer change in history.Changes)
        {
            output.Line(change.Value is null ? $"{change.Revision} deleted" : $"{change.Revision} {(change.Version == 1 ? "created" : "changed")} {Short(change.Value)}");
        }
    }

    private static string Short(byte[] value)
    {
        string text = TerminalText.Printable(Encoding.UTF8.GetString(value.AsSpan(0, Math.Min(value.Length, LongestValue))));
        return value.Length > LongestValue ? $"{text} … ({HumanBytes.Format((ulong)value.Length)})" : text;
    }
}
