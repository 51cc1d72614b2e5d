using Netcd.CommandLine.Commands;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Commands;

/// <summary>Splits a line that was read as input into words: blanks separate, '…' is literal, "…" is a Go string. Pure.</summary>
internal static class ShellWords
{
    /// <summary>Returns whether a character separates words. As in etcd, a wide or no-break space does not.</summary>
    public static bool IsBlank(char c) => c is ' ' or '\t' or '\n' or '\f' or '\r';

    /// <summary>The words.</summary>
    /// <exception cref="CommandException">A quote is misplaced, or a string has a bad escape.</exception>
    public static List<string> Split(string line)
    {
        var words = new List<string>();
        int i = 0;
        while (i < line.Length)
        {
            char c = line[i];
            int end = c switch
            {
                '"' => ClosingQuote(line, i),
                '\'' => line.IndexOf('\'', i + 1),
                _ => -1,
            };
            if (end > 0 && end + 1 < line.Length && !IsBlank(line[end + 1]))
            {
                // A shell would read one word here, and etcd reads two, which can make a range of them.
                throw new CommandException(ExitCode.InvalidInput, "a blank is missing after a closing quote: " + line);
            }
            else if (end > 0)
            {
                words.Add(c == '\'' ? line[(i + 1)..end] : Unquote(line[i..(end + 1)]));
                i = end + 1;
            }
            else if (c is '"' or '\'')
            {
                throw new CommandException(ExitCode.InvalidInput, "a quote is not closed: " + line);
            }
            else if (IsBlank(c))
            {
                i++;
            }
            else
            {
                int start = i;
                while (i < line.Length && !IsBlank(line[i]))
                {
                    i++;
                }

                words.Add(line[start..i]);
            }
        }

        return words;
    }

    /// <summary>Where the string that begins at <paramref name="start"/> ends; -1: nowhere.</summary>
    public static int ClosingQuote(string line, int start)
    {
        for (int i = start + 1; i < line.Length; i++)
        {
            if (line[i] == '\\')
            {
                i++;
            }
            else if (line[i] == '"')
            {
                return i;
            }
        }

        return -1;
    }

    private static string Unquote(string quoted) =>
        GoQuote.TryUnquote(quoted, out string text) ? text : throw new CommandException(ExitCode.InvalidInput, "invalid quoted string");
}
