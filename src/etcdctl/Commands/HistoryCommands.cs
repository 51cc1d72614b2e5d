using System.Text;
using Google.Protobuf;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.WebConsole.Answers;

namespace Netcd.Etcdctl.Commands;

/// <summary>history: what keys were, as far back as the last compaction.</summary>
internal static class HistoryCommands
{
    private const int LongestValue = 100;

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

    private static async Task<int> HistoryAsync(CtlContext context, Invocation invocation)
    {
        ByteString key = invocation.Arguments is [var argument]
            ? KvArguments.BytesOf(argument)
            : throw CommandException.BadArguments("history command needs one argument, the key");
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        HistoryAnswer history = await session.TryAsync(new KeyPast(session.Client).ReadChangesAsync(key));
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
