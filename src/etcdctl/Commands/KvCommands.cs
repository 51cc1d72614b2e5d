using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Core.Membership;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>get, put, del, compaction.</summary>
internal static class KvCommands
{
    private static readonly TimeSpan TimeToThink = TimeSpan.FromSeconds(2);

    /// <summary>get.</summary>
    public static Command<CtlContext> Get { get; } = new()
    {
        Usage = "get [options] <key> [range_end]",
        UsedArguments = 2,
        Summary = "Reads a key or a range of keys",
        Flags = KvArguments.Get,
        Run = GetAsync,
    };

    /// <summary>put.</summary>
    public static Command<CtlContext> Put { get; } = new()
    {
        Usage = "put [options] <key> <value> (<value> can also be given from stdin)",
        Summary = "Sets the value of a key",
        Description =
            """
            If the value begins with '-', put '--' before it so that it is not parsed as a flag:
            $ put <key> -- <value>

            If you omit the value, it is read from standard input:
            $ put <key> < file
            """,
        Flags = KvArguments.Put,
        Hint = static flag => flag == "--ttl"
            ? "A key expires with a lease. Run `etcdctl lease grant SECONDS`, then `etcdctl put --lease=ID KEY VALUE`."
            : null,
        Run = PutAsync,
    };

    /// <summary>del.</summary>
    public static Command<CtlContext> Delete { get; } = new()
    {
        Usage = "del [options] <key> [range_end]",
        Summary = "Deletes a key or a range of keys [key, range_end)",
        Flags = KvArguments.Delete,
        Run = DeleteAsync,
    };

    /// <summary>compaction.</summary>
    public static Command<CtlContext> Compaction { get; } = new()
    {
        Usage = "compaction [options] <revision>",
        Summary = "Discards the key history before a revision",
        Flags = [Flag.Switch("physical", "wait until the old revisions are physically removed from the database")],
        Run = CompactAsync,
    };

    private static async Task<int> GetAsync(CtlContext context, Invocation invocation)
    {
        RangeRequest request = KvArguments.ToRange(invocation);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        bool isStreamed = invocation.Flags.Bool("stream") && session.Printer.Format == OutputFormat.Simple && !invocation.Flags.Bool("count-only");
        if (invocation.Flags.Bool("stream") && session.Printer.Format != OutputFormat.Simple)
        {
            context.Warn("Warning: --stream only applies to --write-out=simple, so the range is read in one piece.");
        }

        byte[] response = isStreamed ? [] : await session.TryAsync(session.Client.Raw.RangeAsync(request));
        if (invocation.Flags.Bool("count-only") && session.Printer.Format != OutputFormat.Fields)
        {
            throw CommandException.BadArguments("--count-only is only for `--write-out=fields`");
        }

        bool valuesOnly = invocation.Flags.Bool("print-value-only");
        if (valuesOnly && session.Printer.Format != OutputFormat.Simple)
        {
            throw CommandException.BadArguments("print-value-only is only for `--write-out=simple`");
        }

        session.Printer = valuesOnly ? session.Printer.WithValuesOnly() : session.Printer;
        if (!isStreamed)
        {
            await session.PrintAsync(new RangeAnswer(response));
            return ExitCode.Success;
        }

        await using IAsyncEnumerator<RangeResponse> parts = session.Client.Kv.StreamAsync(request).GetAsyncEnumerator();
        while (await session.TryAsync(parts.MoveNextAsync().AsTask()))
        {
            session.Print(new RangeAnswer(parts.Current));
        }

        return ExitCode.Success;
    }

    private static async Task<int> PutAsync(CtlContext context, Invocation invocation)
    {
        PutRequest request = KvArguments.ToPut(context.In, invocation);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        return await session.PrintAsync(session.Client.Kv.PutAsync(request), static r => new PutAnswer(r));
    }

    private static async Task<int> DeleteAsync(CtlContext context, Invocation invocation)
    {
        DeleteRangeRequest request = KvArguments.ToDelete(invocation);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        if (invocation.Arguments.Count == 2 && !invocation.Flags.Bool("range"))
        {
            await WarnOfRangeAsync(context, session, invocation.Arguments);
        }

        return await session.PrintAsync(session.Client.Kv.DeleteAsync(request), static r => new DeleteAnswer(r));
    }

    /// <summary>A second key is easily one too many. Since 3.6 there is time to think again.</summary>
    private static async Task WarnOfRangeAsync(CtlContext context, CtlSession session, IReadOnlyList<string> keys)
    {
        if (await session.Release.AskAsync(session.Client) == EtcdRelease.V35)
        {
            context.Warn(
                "Deleting a range of keys. Add --range to confirm this; without it, etcdctl 3.6 and later pause before "
                + "deleting.");
            return;
        }

        context.Warn($"Warning: Keys between {GoQuote.Quote(keys[0])} and {GoQuote.Quote(keys[1])} will be deleted. Please interrupt the command within next 2 seconds to cancel. You can provide `--range` flag to avoid the delay.");
        await Task.Delay(TimeToThink, context.Clock);
    }

    private static async Task<int> CompactAsync(CtlContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw CommandException.BadArguments("compaction command needs 1 argument");
        }

        if (!GoInteger.TryParse(invocation.Arguments[0], 10, out long revision, out string problem))
        {
            throw new CommandException(ExitCode.Error, problem);
        }

        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        await session.TryAsync(session.Client.Kv.CompactAsync(revision, invocation.Flags.Bool("physical")));
        context.Out.Line($"compacted revision {revision}");
        return ExitCode.Success;
    }
}
