using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine.Commands;

/// <summary>Runs command lines of a tool: finds the command, reads its flags, answers requests for help and mistakes.</summary>
/// <typeparam name="TContext">What the tool gives to its commands.</typeparam>
internal sealed class CommandTool<TContext>
{
    private readonly ToolInfo _info;
    private readonly Command<TContext> _root;
    private readonly Action<string> _output;
    private readonly Action<string> _error;
    private readonly Action<string> _explain;

    /// <summary>A tool.</summary>
    /// <param name="info">Of the tool.</param>
    /// <param name="root">The tool as a command; its shared flags are the global ones.</param>
    /// <param name="output">Takes help.</param>
    /// <param name="error">Takes error texts.</param>
    public CommandTool(ToolInfo info, Command<TContext> root, Action<string> output, Action<string> error)
    {
        (_info, _output, _error, _explain) = (info, output, error, info.ExplainsOnError ? error : output);
        var help = new Command<TContext>
        {
            Usage = "help [command]",
            Summary = "Shows help for a command",
            TakesRawWords = true,
            Run = (_, i) => Task.FromResult(Help(i.Arguments)),
        };
        _root = root with { Commands = [.. root.Commands, help] };
    }

    /// <summary>Runs a command line.</summary>
    /// <param name="context">Given to the command.</param>
    /// <param name="words">The command line without the tool.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(TContext context, IReadOnlyList<string> words)
    {
        CommandPath<TContext> path = CommandPath<TContext>.Find(_root, words);
        bool isGroup = path.Command.Run is null && !path.Rest.Any(static word => word is "--help" or "-h");
        if ((path.Chain.Count == 1 || isGroup) && path.FirstWord() is { } stray)
        {
            return Unknown(stray, path);
        }

        var flags = new FlagValues(path.OwnFlags.Concat(path.InheritedFlags));
        var arguments = new List<string>();
        Flag[]? classic = _root.HasClassicFlags ? [.. path.OwnFlags] : null;
        if (path.Command.TakesRawWords)
        {
            arguments.AddRange(path.Rest);
        }
        else if (FlagParser.Parse(path.Rest, flags, arguments, classic) is { Length: > 0 } problem)
        {
            return Refuse(problem, path);
        }

        if (isGroup && arguments.Count > 0)
        {
            return Unknown(arguments[0], path);
        }

        if (flags.Bool(FlagParser.Help) || path.Command.Run is not { } run)
        {
            _output(HelpText.For(_info, path));
            return ExitCode.Success;
        }

        if (Misuse(path, flags, arguments) is { Length: > 0 } misuse)
        {
            // A command with subcommands of its own lacks its flags because a subcommand was meant.
            return path.Command.Commands.Count > 0 && arguments.Count > 0
                ? Unknown(arguments[0], path)
                : Refuse(misuse, path);
        }

        try
        {
            ArgumentBytes.RequireText(path.Command.TakesRawWords ? []
                : path.Chain.Any(static c => c.TakesBytes) ? path.InheritedFlags.Select(flag => flags.Text(flag.Name))
                : path.Rest);
            SurplusArguments.Refuse(flags, arguments, path.Command.UsedArguments);
            return await run(context, new Invocation(flags, arguments, words));
        }
        catch (CommandException e)
        {
            if (e.Message.Length > 0)
            {
                _error($"{RemedyLine(e.Message)}Error: {e.Message}\n");
            }

            return e.Code == ExitCode.Error ? path.Command.ErrorCode : e.Code;
        }
    }

    private int Help(IReadOnlyList<string> topic)
    {
        CommandPath<TContext> path = CommandPath<TContext>.Find(_root, topic);
        if (path.Command.Run is null && path.FirstWord() is not null)
        {
            _error($"Unknown help topic [{string.Join(' ', topic.Select(static word => "`" + word + "`"))}]\n");
            _explain(HelpText.For(_info, path));
            return ExitCode.Error;
        }

        _output(HelpText.For(_info, path));
        return ExitCode.Success;
    }

    /// <summary>What makes a command line whose flags could be read useless; empty: nothing.</summary>
    private static string Misuse(CommandPath<TContext> path, FlagValues flags, List<string> arguments)
    {
        if (path.Command.TakesNoArguments && arguments.Count > 0)
        {
            return $"unknown command \"{arguments[0]}\" for \"{string.Join(' ', path.Chain.Select(static c => c.Name))}\"";
        }

        string[] missing = [.. flags.Flags.Where(f => f.IsRequired && !flags.IsSet(f.Name)).Select(static f => $"\"{f.Name}\"").Order(StringComparer.Ordinal)];
        if (missing.Length > 0)
        {
            return $"required flag(s) {string.Join(", ", missing)} not set";
        }

        // An unset variable in a script gives an empty path, which would otherwise refer to the root directory.
        Flag? empty = flags.Flags.FirstOrDefault(f => f.IsRequired && !f.AcceptsEmpty && flags.Text(f.Name) == "");
        return empty is null ? "" : $"--{empty.Name} must not be empty";
    }

    /// <summary>The text comes twice, as from etcd's tools: once with the advice, once as the last line.</summary>
    private int Unknown(string word, CommandPath<TContext> path)
    {
        string group = string.Join(' ', path.Chain.Select(static c => c.Name));
        IEnumerable<string> known = path.Command.Commands.Where(static c => !c.IsHidden).Select(static c => c.Name);
        string[] near = path.Command.Hint(word) is { } hint ? [hint] : [.. Suggestions.For(word, known)];
        string meant = near.Length == 0 ? "" : $"\n\nDid you mean this?\n\t{string.Join("\n\t", near)}\n";
        string text = $"Error: unknown command \"{word}\" for \"{group}\"{meant}\n";
        _error($"{text}Run '{group} --help' for usage.\n{text}");
        return ExitCode.Error;
    }

    private static string RemedyLine(string problem) => Remedy.For(problem) is { Length: > 0 } remedy ? remedy + "\n" : "";

    private int Refuse(string problem, CommandPath<TContext> path)
    {
        string command = string.Join(' ', path.Chain.Select(static c => c.Name));
        _error(FlagMistake.Describe(problem, command, path.OwnFlags.Concat(path.InheritedFlags), path.Command.Hint));
        return path.Command.ErrorCode;
    }
}
