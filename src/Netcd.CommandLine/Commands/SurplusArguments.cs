using Netcd.CommandLine.Flags;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Commands;

/// <summary>Refuses the words that a command would ignore or misread, although etcd's tools accept them.</summary>
internal static class SurplusArguments
{
    /// <summary>Explains why a value in several arguments is refused.</summary>
    public const string SplitValue =
        "the value consists of several arguments, so nothing was stored; put quotes around it";

    /// <summary>
    /// Refuses the arguments after those that a command uses. An empty one from an unset variable is harmless, and so
    /// is the <c>true</c> of <c>--switch true</c>.
    /// </summary>
    /// <param name="flags">The flags of the command.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="used">The number of arguments that it uses.</param>
    /// <param name="problem">The error, or null for one that names the argument.</param>
    /// <exception cref="CommandException">There is such an argument.</exception>
    public static void Refuse(FlagValues flags, IReadOnlyList<string> arguments, int used, string? problem = null)
    {
        for (int i = used; i < arguments.Count; i++)
        {
            string word = arguments[i];
            bool isRedundant = word == "true" && flags.SwitchesBefore.ContainsKey(i);
            if (word.Length > 0)
            {
                // If an earlier argument was meant for a switch, the command would use the wrong ones.
                RefuseSwitchValues(flags, [.. arguments.Take(isRedundant ? used : i + 1)]);
            }

            if (word.Length > 0 && !isRedundant)
            {
                bool isHost = used == 0 && (word.Contains(':') || word.Contains('.'));
                throw CommandException.BadArguments(problem
                    ?? $"surplus argument {GoQuote.Quote(word)}, so nothing was done; "
                    + (isHost ? "name members in --endpoints, or see --help" : "see --help for the usage"));
            }
        }
    }

    /// <summary>
    /// Refuses an argument that was probably meant as the value of the switch before it. Call it where such a word
    /// would become a bound of a range.
    /// </summary>
    /// <exception cref="CommandException">There is such an argument.</exception>
    public static void RefuseSwitchValues(FlagValues flags, IReadOnlyList<string> arguments)
    {
        foreach ((int index, string name) in flags.SwitchesBefore.Where(entry => entry.Key < arguments.Count))
        {
            // A range may well begin at 0, so the short forms count only after another argument.
            string? meant = arguments[index].ToLowerInvariant() switch
            {
                "true" => "true",
                "false" => "false",
                "yes" or "on" or "1" when index > 0 => "true",
                "no" or "off" or "0" when index > 0 => "false",
                _ => null,
            };
            if (meant is not null)
            {
                throw CommandException.BadArguments(
                    $"{name} takes no separate value, so nothing was done. Write {name}={meant}, or put -- before "
                    + $"{GoQuote.Quote(arguments[index])} if that is an argument");
            }
        }
    }
}
