using System.IO.Enumeration;
using System.Text;
using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Diagnosis.Answers;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Keys;

namespace Netcd.Etcdctl.Commands;

/// <summary>The ls command.</summary>
internal static class ListCommand
{
    private const string Match = "match";
    private const int PageSize = 500;

    private static readonly ByteString Separator = ByteString.CopyFromUtf8("/");

    public static Command<CtlContext> List { get; } = new()
    {
        Usage = "ls [options] [prefix]",
        NeedsFullName = true,
        Summary = "Lists one level of keys",
        Description =
            """
            Prints each key that begins with the prefix, up to its next slash. A line that ends with a slash stands for
            all keys below it, which are not read. With -w json, such an entry also has their number. A long listing
            is read in pages, so it can include changes that are made meanwhile.

              etcdctl ls /
              etcdctl ls /registry/pods/ --match 'kube-*'
              etcdctl ls /app/ --match '*/'
            """,
        Flags = [Flag.Text(Match, "list only the names that match this glob (* is any text, ? is one character)")],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        ByteString prefix = invocation.Arguments switch
        {
            [] => ByteString.Empty,
            [var only] => KvArguments.BytesOf(only),
            _ => throw CommandException.BadArguments(
                "ls takes at most one argument, the prefix. Put a pattern for --match in quotes"),
        };
        string pattern = PatternOf(invocation.Flags);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        bool isJson = session.Printer.Format == OutputFormat.Json;
        if (!isJson && session.Printer.Format != OutputFormat.Simple)
        {
            throw new CommandException(ExitCode.BadFeature, "ls supports only -w simple and -w json");
        }

        int nameStart = prefix.Span.LastIndexOf(Separator.Span) + 1;
        bool isHex = session.Flags.Bool(OutputFlags.Hex.Name);
        long listed = 0;
        await foreach (LevelEntry entry in ReadAsync(context, session, prefix))
        {
            if (!IsMatch(pattern, ByteText.FromBytes(entry.Key.AsSpan(nameStart))))
            {
                continue;
            }

            if (isJson)
            {
                context.Out.Write(listed++ == 0 ? "{\"entries\":[" : ",");
                context.Out.Write(JsonProperties.BytesOf(entry).Span);
            }
            else if (context.Out.IsTerminal && !isHex)
            {
                context.Out.Line(TerminalText.Printable(Encoding.UTF8.GetString(entry.Key)));
            }
            else
            {
                TextForms.BytesLine(context.Out, entry.Key, isHex);
            }
        }

        if (isJson)
        {
            context.Out.Line(listed == 0 ? "{\"entries\":[]}" : "]}");
        }

        return ExitCode.Success;
    }

    private static async IAsyncEnumerable<LevelEntry> ReadAsync(
        CtlContext context, CtlSession session, ByteString prefix)
    {
        var keys = new KeyReader(session.Client) { NeedsQuorum = true };
        var progress = new ProgressLine(context, "entries read");
        long read = 0;
        for (byte[]? after = []; after is not null;)
        {
            LevelAnswer page = await session.TryAsync(new LevelReader(keys, prefix, Separator)
                .ReadAsync(ByteString.CopyFrom(after), PageSize, CancellationToken.None));
            progress.End();
            foreach (LevelEntry entry in page.Entries)
            {
                yield return entry;
            }

            context.Out.Flush();
            progress.ShowCount(read += page.Entries.Count);
            after = page.Next;
        }

        progress.End();
    }

    private static string PatternOf(FlagValues flags)
    {
        string pattern = flags.IsSet(Match) ? flags.Text(Match) : "*";
        string? problem = pattern.Length == 0 ? "needs a pattern, such as 'web-*'"
            : pattern.Replace(@"\[", "", StringComparison.Ordinal).Contains('[')
                ? @"supports only * and ?. Write \[ for a bracket in a name"
            : pattern[..^1].Contains('/')
                ? "applies to the names of one level. Give the part up to a slash as the prefix"
            : null;
        return problem is null ? pattern : throw CommandException.BadArguments($"--{Match} {problem}");
    }

    // A pattern applies to the name without its slash, unless it ends with one itself.
    private static bool IsMatch(string pattern, string name) => pattern == "*"
        || FileSystemName.MatchesSimpleExpression(
            pattern, pattern.EndsWith('/') ? name : name.TrimEnd('/'), ignoreCase: false);
}
