namespace Netcd.Etcdctl.Output;

/// <summary>Compares two texts line by line.</summary>
internal static class LineDiff
{
    private const int Context = 3;

    /// <summary>Beyond this, the differing part is shown as replaced, which is longer but still correct.</summary>
    private const int MaxTableCells = 4 << 20;

    /// <summary>Returns the lines that differ, with a sign, and the lines around them.</summary>
    public static IEnumerable<string> Of(string[] before, string[] after)
    {
        List<(char Sign, string Text)> lines = Align(before, after);
        bool hasSkipped = false;
        for (int i = 0; i < lines.Count; i++)
        {
            int first = Math.Max(0, i - Context);
            int count = Math.Min(lines.Count, i + Context + 1) - first;
            if (lines.FindIndex(first, count, static line => line.Sign != ' ') < 0)
            {
                hasSkipped = true;
                continue;
            }

            if (hasSkipped)
            {
                hasSkipped = false;
                yield return "  …";
            }

            yield return $"{lines[i].Sign} {lines[i].Text}";
        }
    }

    private static List<(char, string)> Align(string[] before, string[] after)
    {
        int head = before.AsSpan().CommonPrefixLength(after);
        int tail = 0;
        while (tail < Math.Min(before.Length, after.Length) - head && before[^(tail + 1)] == after[^(tail + 1)])
        {
            tail++;
        }

        (string[] old, string[] now) = (before[head..^tail], after[head..^tail]);
        int[][]? common = (long)old.Length * now.Length <= MaxTableCells ? CommonLengths(old, now) : null;
        List<(char, string)> lines = [.. before[..head].Select(static line => (' ', line))];
        for ((int i, int j) = (0, 0); i < old.Length || j < now.Length;)
        {
            bool hasBoth = i < old.Length && j < now.Length && common is not null;
            char sign = !hasBoth ? (i < old.Length ? '-' : '+')
                : old[i] == now[j] ? ' '
                : common![i + 1][j] >= common[i][j + 1] ? '-' : '+';
            lines.Add((sign, sign == '+' ? now[j] : old[i]));
            (i, j) = (sign == '+' ? i : i + 1, sign == '-' ? j : j + 1);
        }

        return [.. lines, .. before[^tail..].Select(static line => (' ', line))];
    }

    /// <summary>Returns the length of the longest common subsequence for each pair of remainders.</summary>
    private static int[][] CommonLengths(string[] old, string[] now)
    {
        int[][] table = [.. Enumerable.Range(0, old.Length + 1).Select(_ => new int[now.Length + 1])];
        for (int i = old.Length - 1; i >= 0; i--)
        {
            for (int j = now.Length - 1; j >= 0; j--)
            {
                table[i][j] = old[i] == now[j] ? table[i + 1][j + 1] + 1 : Math.Max(table[i + 1][j], table[i][j + 1]);
            }
        }

        return table;
    }
}
