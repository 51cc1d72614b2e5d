using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine.Commands;

/// <summary>options: the flags that all commands have. The help of a tool with this command leaves them out.</summary>
internal static class OptionsCommand
{
    internal const string Name = "options";

    /// <summary>The command.</summary>
    /// <param name="flags">The flags.</param>
    public static Command<TContext> Of<TContext>(IReadOnlyList<Flag> flags)
        where TContext : ToolContext => new()
        {
            Usage = Name,
            UsedArguments = 0,
            Summary = "Lists the global options, which apply to every command",
            Run = (context, _) =>
            {
                context.Out.Write(HelpText.OfFlags("The following options can be passed to any command", flags));
                return Task.FromResult(ExitCode.Success);
            },
        };
}
