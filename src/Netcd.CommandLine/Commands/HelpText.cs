using System.Text;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Commands;

/// <summary>The help of a command. Pure.</summary>
internal static class HelpText
{
    /// <summary>The text.</summary>
    public static string For<TContext>(ToolInfo tool, CommandPath<TContext> path)
    {
        Command<TContext> command = path.Command;
        bool isTool = path.Chain.Count == 1;
        var text = new StringBuilder();
        string names = string.Join(' ', path.Chain.Skip(isTool ? 0 : 1).Select(static c => c.Name));
        text.Append("NAME:\n\t").Append(names).Append(" - ").Append(command.Summary).Append("\n\n");
        text.Append("USAGE:\n\t").Append(UsageLine(path)).Append('\n');
        text.Append(command.Examples.Count > 0 ? "\nEXAMPLES:\n" : "");
        foreach ((string line, string purpose) in command.Examples)
        {
            text.Append('\t').Append(line).Append("\t# ").Append(purpose).Append('\n');
        }

        if (isTool)
        {
            text.Append("\nVERSION:\n\t").Append(tool.Version).Append('\n');
        }

        if (command.Commands.Count > 0)
        {
            text.Append("\nAPI VERSION:\n\t").Append(tool.ApiVersion).Append("\n\n\nCOMMANDS:\n");
            AppendCommands(text, command, "");
        }

        if (command.Description.Length > 0)
        {
            text.Append("\nDESCRIPTION:\n");
            foreach (string line in command.Description.Split('\n'))
            {
                text.Append('\t').Append(line).Append('\n');
            }
        }

        bool hasOptions = path.Chain[0].Commands.Any(static c => c.Name == OptionsCommand.Name);
        Flag[] elsewhere = hasOptions ? [.. path.Chain[0].SharedFlags] : [];
        AppendFlags(text, "OPTIONS", path.OwnFlags.Except(elsewhere));
        AppendFlags(text, "GLOBAL OPTIONS", path.InheritedFlags.Except(elsewhere));
        text.Append(hasOptions ? $"\nUse \"{tool.Name} {OptionsCommand.Name}\" to list the global options.\n" : "");
        return TabText.Align(text.Append('\n').ToString());
    }

    /// <summary>A list of flags under a title.</summary>
    public static string OfFlags(string title, IEnumerable<Flag> flags)
    {
        var text = new StringBuilder();
        AppendFlags(text, title, flags);
        return TabText.Align(text.ToString().TrimStart('\n'));
    }

    private static string UsageLine<TContext>(CommandPath<TContext> path) =>
        string.Join(' ', path.Chain.SkipLast(1).Select(static c => c.Name).Append(path.Command.Usage).Append("[flags]"));

    private static void AppendCommands<TContext>(StringBuilder text, Command<TContext> group, string prefix)
    {
        foreach (Command<TContext> command in group.Commands.Where(static c => !c.IsHidden).OrderBy(static c => c.Name, StringComparer.Ordinal))
        {
            if (command.Run is not null)
            {
                text.Append('\t').Append(prefix).Append(command.Name).Append('\t').Append(command.Summary).Append('\n');
            }

            AppendCommands(text, command, prefix + command.Name + " ");
        }
    }

    private static void AppendFlags(StringBuilder text, string title, IEnumerable<Flag> flags)
    {
        Flag[] sorted = [.. flags.OrderBy(static f => f.Name, StringComparer.Ordinal)];
        if (sorted.Length == 0)
        {
            return;
        }

        text.Append('\n').Append(title).Append(":\n");
        foreach (Flag flag in sorted)
        {
            text.Append(flag.Shorthand is { } letter ? $"  -{letter}, --" : "      --").Append(flag.Name);
            string value = flag.Kind switch
            {
                FlagKind.Text => GoQuote.Quote(flag.Default),
                FlagKind.List => $"[{flag.Default}]",
                _ => flag.Default,
            };
            text.Append(flag.Kind == FlagKind.Bool ? $"[={value}]" : "=" + value).Append('\t').Append(flag.Help).Append('\n');
        }
    }
}
