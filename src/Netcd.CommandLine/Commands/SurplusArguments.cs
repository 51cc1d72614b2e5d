using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Commands;

/// <summary>Describes the arguments that a command does not use.</summary>
internal static class SurplusArguments
{
    /// <summary>Explains why a value in several arguments is refused.</summary>
    public const string SplitValue =
        "the value consists of several arguments, so nothing was stored; put quotes around it";

    /// <summary>Returns a line for standard error, or an empty string if the command uses all arguments.</summary>
    /// <param name="arguments">The arguments of the command.</param>
    /// <param name="used">The number of arguments that the command uses.</param>
    public static string Warning(IReadOnlyList<string> arguments, int used) => arguments.Count <= used
        ? ""
        : $"Warning: ignoring the surplus argument{(arguments.Count > used + 1 ? "s" : "")} "
            + $"{string.Join(' ', arguments.Skip(used).Select(GoQuote.Quote))}. See --help for the usage.\n";
}
