using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine.Commands;

/// <summary>Explains a wrong flag in a few lines, because the whole help would push the error off the screen.</summary>
internal static class FlagMistake
{
    private const string Unknown = "unknown flag: --";

    /// <summary>Returns advice between two error lines, because etcd's tools print the error first and last.</summary>
    /// <param name="problem">The message of the parser.</param>
    /// <param name="command">The program and its command.</param>
    /// <param name="flags">The flags of that command.</param>
    /// <param name="hint">Returns the advice for a flag that users often expect, or null.</param>
    public static string Describe(
        string problem, string command, IEnumerable<Flag> flags, Func<string, string?>? hint = null)
    {
        string advice = Remedy.For(problem);
        if (problem.StartsWith(Unknown, StringComparison.Ordinal))
        {
            string name = problem[Unknown.Length..];
            IEnumerable<string>? nearest = Suggestions.For(name, flags.Select(static flag => flag.Name))
                .GroupBy(known => Suggestions.Distance(name, known))
                .MinBy(static group => group.Key);
            advice = hint?.Invoke("--" + name)
                ?? (nearest is null ? "" : $"Did you mean --{string.Join(" or --", nearest)}?");
        }

        string error = $"Error: {problem}\n";
        return $"{error}{advice}{(advice.Length == 0 ? "" : "\n")}Run '{command} --help' for usage.\n{error}";
    }
}
