using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Session;

namespace Netcd.Etcdctl.Commands;

/// <summary>diff: what changed between two revisions.</summary>
internal static class DiffCommand
{
    /// <summary>diff.</summary>
    public static Command<CtlContext> Diff { get; } = new()
    {
        Usage = "diff --from=<revision> [options] [prefix]",
        NeedsFullName = true,
        Summary = "Shows how keys differ between two revisions",
        Description =
            "Exits with status 0 if nothing differs, 1 if something does, and 2 or higher after an error. The command "
            + "fails if either revision has been compacted. Binary values are shown in base64. Supports -w simple and "
            + "-w json.",
        ErrorCode = ExitCode.BadConnection,
        Flags =
        [
            Flag.Number("from", "the older revision"),
            Flag.Number("to", "the newer revision (0 means the current one)"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        long from = invocation.Flags.Int64("from");
        if (from <= 0 || invocation.Arguments.Count > 1)
        {
            throw CommandException.BadArguments("diff needs a revision in --from and takes at most one prefix; `etcdctl get KEY -w json` shows revisions");
        }

        ByteString prefix = invocation.Arguments.Count > 0 ? KvArguments.BytesOf(invocation.Arguments[0]) : ByteString.Empty;
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        var printer = new ChangePrinter(context.Out, session.Printer.Format, "diff");
        try
        {
            await foreach (Change change in CompareAsync(Read(from), Read(invocation.Flags.Int64("to"))))
            {
                printer.Print(change.Kind, change.Key, change.Before, change.After);
            }

            printer.End();
            return printer.HasPrinted ? ExitCode.Error : ExitCode.Success;
        }
        catch (EtcdException e)
        {
            throw new CommandException(ExitCode.Error, e.Message);
        }

        IAsyncEnumerator<EtcdEntry> Read(long revision) => session.Client.ListAsync(EtcdKeys.Prefix(prefix), new ReadOptions { Revision = revision }).GetAsyncEnumerator();
    }

    /// <summary>Goes through both states in the order of their keys.</summary>
    private static async IAsyncEnumerable<Change> CompareAsync(
        IAsyncEnumerator<EtcdEntry> old, IAsyncEnumerator<EtcdEntry> now)
    {
        await using (old)
        await using (now)
        {
            EtcdEntry? before = await NextAsync(old);
            EtcdEntry? after = await NextAsync(now);
            while (before is not null || after is not null)
            {
                int order = before is null ? 1 : after is null ? -1 : before.Key.Bytes.Span.SequenceCompareTo(after.Key.Bytes.Span);
                if (order != 0 || before!.Revision != after!.Revision)
                {
                    yield return new Change(order <= 0 ? before : null, order >= 0 ? after : null);
                }

                before = order <= 0 ? await NextAsync(old) : before;
                after = order >= 0 ? await NextAsync(now) : after;
            }
        }
    }

    private static async Task<EtcdEntry?> NextAsync(IAsyncEnumerator<EtcdEntry> entries) => await entries.MoveNextAsync() ? entries.Current : null;

    private sealed record Change(EtcdEntry? Before, EtcdEntry? After)
    {
        public EtcdBytes Key => (Before ?? After)!.Key;

        public string Kind => After is null ? "deleted" : Before is null ? "created" : "changed";
    }
}
