using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;

namespace Netcd.CommandLine.Commands;

/// <summary>completion: scripts that let shells ask the tool how a command line may go on.</summary>
/// <typeparam name="TContext">What the tool gives to its commands.</typeparam>
/// <param name="tool">The tool.</param>
/// <param name="root">Its commands.</param>
/// <param name="arguments">How the arguments of a command may begin with a word; the shell completes files where there are none.</param>
internal sealed class CompletionCommands<TContext>(
    ToolInfo tool,
    Func<Command<TContext>> root,
    Func<TContext, CommandPath<TContext>, string, Task<IEnumerable<string>>>? arguments = null)
    where TContext : ToolContext
{
    /// <summary>completion.</summary>
    public Command<TContext> Completion => new()
    {
        Usage = "completion",
        Summary = "Generates shell completion scripts",
        Description =
            $"Load the script in your shell's startup file, for example: source <({tool.Name} completion bash)",
        Commands = [.. CompletionScripts.Shells.Select(ForShell)],
    };

    /// <summary>What the scripts call: prints how the last word may go on, one per line.</summary>
    public Command<TContext> Complete => new()
    {
        Usage = "__complete",
        Summary = "",
        IsHidden = true,
        TakesRawWords = true,
        Run = CompleteAsync,
    };

    private Command<TContext> ForShell(string shell) => new()
    {
        Usage = shell,
        Summary = $"Prints the completion script for {shell}",
        Flags = [Flag.Switch("no-descriptions", "omit descriptions from completions")],
        TakesNoArguments = true,
        Run = (context, _) =>
        {
            context.Out.Write(CompletionScripts.For(shell, tool.Name));
            return Task.FromResult(ExitCode.Success);
        },
    };

    /// <summary>
    /// Any client can choose the name of a key. No quoting helps if the name spans lines, looks like a flag, or begins
    /// with a tilde, which fish leaves unquoted.
    /// </summary>
    private static bool IsSafe(string argument) => argument is not ['-' or '~', ..]
        && ArgumentBytes.IsText(argument) && TerminalText.Printable(argument) == argument;

    private async Task<int> CompleteAsync(TContext context, Invocation invocation)
    {
        IEnumerable<string> replies;
        if (invocation.Arguments is [CompletionScripts.BashLineFlag, var typed, var replaced])
        {
            // Bash replaces only the part of the word after its last colon, equals sign or opening quote.
            var line = new BashLine(typed);
            IEnumerable<string> candidates = await CandidatesAsync(context, [.. line.Words.Skip(1)]);
            replies = candidates.Select(line.Continuation).OfType<string>().Select(rest => replaced + rest);
        }
        else
        {
            replies = await CandidatesAsync(context, invocation.Arguments);
        }

        foreach (string reply in replies)
        {
            context.Out.Line(reply);
        }

        return ExitCode.Success;
    }

    private async Task<IEnumerable<string>> CandidatesAsync(TContext context, IReadOnlyList<string> words)
    {
        string[] before = [.. words.SkipLast(1)];
        string word = words.Count > 0 ? words[^1] : "";
        CommandPath<TContext> path = CommandPath<TContext>.Find(root(), before);
        IEnumerable<string> candidates = word.StartsWith('-')
            ? path.OwnFlags.Concat(path.InheritedFlags).Select(static flag => "--" + flag.Name)
            : path.Command.Commands.Count > 0
                ? path.Command.Commands.Where(static c => !c.IsHidden).Select(static c => c.Name)
                : arguments is not null ? (await arguments(context, path, word)).Where(IsSafe) : [];
        return candidates.Where(c => c.StartsWith(word, StringComparison.Ordinal)).Order(StringComparer.Ordinal);
    }
}
