using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Flags;

/// <summary>Reads flags and arguments, which may stand in any order up to a <c>--</c>.</summary>
internal static class FlagParser
{
    /// <summary>Name of the flag that asks for help; every command has it.</summary>
    public const string Help = "help";

    /// <summary>Reads words into <paramref name="values"/>.</summary>
    /// <param name="words">The words after the command.</param>
    /// <param name="values">Takes the flags.</param>
    /// <param name="arguments">Takes the words that are no flags.</param>
    /// <param name="classic">
    /// In v2 mode, the command's own flags. They may have one dash or two, and after the first argument every other
    /// word is an argument, so that a value can begin with a dash.
    /// </param>
    /// <returns>Empty, or the first error.</returns>
    public static string Parse(
        IReadOnlyList<string> words, FlagValues values, List<string> arguments, Flag[]? classic = null)
    {
        (int Index, string Word) lastSwitch = (-2, "");
        for (int i = 0; i < words.Count; i++)
        {
            string? own = classic is null ? null : LongForm(words[i], classic);
            string word = own ?? words[i];
            if (word.Length < 2 || word[0] != '-'
                || (classic is not null && own is null && arguments.Count > 0 && word != "--"))
            {
                if (lastSwitch.Index == i - 1)
                {
                    values.SwitchesBefore[arguments.Count] = lastSwitch.Word;
                }

                arguments.Add(word);
                continue;
            }

            if (word == "--")
            {
                arguments.AddRange(words.Skip(i + 1));
                return "";
            }

            if (values.Flags.Any(f => f.Kind == FlagKind.Bool && (word == $"--{f.Name}" || word == $"-{f.Shorthand}")))
            {
                lastSwitch = (i, word);
            }

            string error = word[1] == '-' ? ParseLong(word, words, ref i, values) : ParseShort(word, words, ref i, values);
            if (error.Length > 0)
            {
                return error;
            }
        }

        return "";
    }

    /// <summary>Returns a word with two dashes and the full name, or null if it is none of these flags.</summary>
    private static string? LongForm(string word, Flag[] flags)
    {
        string rest = word.StartsWith("--", StringComparison.Ordinal) ? word[2..] : word is ['-', ..] ? word[1..] : "";
        string name = rest.Split('=')[0];
        return Array.Find(flags, f => f.Name == name || (name is [var letter] && f.Shorthand == letter)) is { } flag
            ? $"--{flag.Name}{rest[name.Length..]}"
            : null;
    }

    private static string ParseLong(string word, IReadOnlyList<string> words, ref int i, FlagValues values)
    {
        string name = word[2..];
        if (name[0] is '-' or '=')
        {
            return "bad flag syntax: " + word;
        }

        int equals = name.IndexOf('=');
        string? text = equals < 0 ? null : name[(equals + 1)..];
        name = equals < 0 ? name : name[..equals];
        if (values.Find(name) is not { } flag)
        {
            return "unknown flag: --" + name;
        }

        text ??= flag.IsValueOptional ? flag.Default : null;
        if (text is null && flag.Kind != FlagKind.Bool && i + 1 == words.Count)
        {
            return "flag needs an argument: " + word;
        }

        return Set(values, flag, text ?? (flag.Kind == FlagKind.Bool ? "true" : words[++i]));
    }

    /// <summary>Several letters may share one dash; the last may be followed by its value, with or without <c>=</c>.</summary>
    private static string ParseShort(string word, IReadOnlyList<string> words, ref int i, FlagValues values)
    {
        for (string rest = word[1..]; rest.Length > 0;)
        {
            char letter = rest[0];
            if (values.Flags.FirstOrDefault(f => f.Shorthand == letter) is not { } flag)
            {
                return $"unknown shorthand flag: {GoQuote.QuoteRune(letter)} in -{rest}";
            }

            string after = rest[1..];
            if (flag.Kind == FlagKind.Bool && !after.StartsWith('='))
            {
                string switched = Set(values, flag, "true");
                if (switched.Length > 0)
                {
                    return switched;
                }

                rest = after;
                continue;
            }

            if (after.Length > 0)
            {
                return Set(values, flag, after[0] == '=' ? after[1..] : after);
            }

            return i + 1 < words.Count ? Set(values, flag, words[++i]) : $"flag needs an argument: {GoQuote.QuoteRune(letter)} in -{rest}";
        }

        return "";
    }

    private static string Set(FlagValues values, Flag flag, string text)
    {
        string problem = values.Set(flag, text);
        return problem.Length == 0 ? "" : $"invalid argument {GoQuote.Quote(text)} for \"{flag.Display}\" flag: {problem}";
    }
}
