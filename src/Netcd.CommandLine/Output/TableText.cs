using System.Text;
using Netcd.Core.Membership;

namespace Netcd.CommandLine.Output;

/// <summary>A table in a box: upper-case titles in the middle, cells at the right. Pure.</summary>
internal static class TableText
{
    /// <summary>Cells of etcd 3.6 are broken into lines of this width.</summary>
    private const int PlainCell = 30;

    /// <summary>Draws a table.</summary>
    /// <param name="release">Whose tables to draw: those of 3.6 are made of ASCII signs.</param>
    /// <param name="titles">One per column.</param>
    /// <param name="rows">Cells; each row has one per title. What is no printable sign in them is shown as an escape.</param>
    public static string Draw(EtcdRelease release, IReadOnlyList<string> titles, IReadOnlyList<IReadOnlyList<string>> rows)
    {
        bool isPlain = release == EtcdRelease.V36;
        string[][][] cells = [.. rows.Select(row => (string[][])[.. row.Select(cell => LinesOf(TerminalText.Printable(cell), isPlain))])];
        var widths = new int[titles.Count];
        for (int column = 0; column < widths.Length; column++)
        {
            IEnumerable<int> ofCells = cells.Select(row => row[column]).Select(lines => Math.Max(lines.Length > 1 ? PlainCell : 0, lines.Max(TerminalText.WidthOf)));
            widths[column] = ofCells.Append(titles[column].Length).Max();
        }

        (string top, string middle, string bottom, char rule, char side) = isPlain ? ("+++", "+++", "+++", '-', '|') : ("┌┬┐", "├┼┤", "└┴┘", '─', '│');
        var text = new StringBuilder();
        AppendRule(text, widths, top, rule);
        AppendLine(text, side, titles.Select((title, column) => Centre(title.ToUpperInvariant(), widths[column])));
        if (isPlain || cells.Length > 0)
        {
            AppendRule(text, widths, middle, rule);
        }

        foreach (string[][] row in cells)
        {
            for (int line = 0; line < row.Max(static lines => lines.Length); line++)
            {
                AppendLine(text, side, row.Select((lines, column) => AtRight(line < lines.Length ? lines[line] : "", widths[column])));
            }
        }

        AppendRule(text, widths, bottom, rule);
        return text.ToString();
    }

    private static string[] LinesOf(string cell, bool isPlain)
    {
        if (!isPlain || TerminalText.WidthOf(cell) <= PlainCell)
        {
            return [isPlain ? cell : cell.Trim()];
        }

        var lines = new List<string>();
        foreach (string word in cell.Split(' '))
        {
            if (lines.Count > 0 && TerminalText.WidthOf(lines[^1]) + 1 + TerminalText.WidthOf(word) <= PlainCell)
            {
                lines[^1] += " " + word;
            }
            else
            {
                lines.Add(word);
            }
        }

        return [.. lines];
    }

    private static string Centre(string text, int width) => text.PadLeft(text.Length + ((width - text.Length) / 2)).PadRight(width);

    private static string AtRight(string text, int width) => new string(' ', width - TerminalText.WidthOf(text)) + text;

    /// <param name="text">Where to.</param>
    /// <param name="widths">Widths of the columns.</param>
    /// <param name="joints">The signs at the left, between columns and at the right.</param>
    /// <param name="rule">What the line is made of.</param>
    private static void AppendRule(StringBuilder text, int[] widths, string joints, char rule)
    {
        for (int column = 0; column < widths.Length; column++)
        {
            text.Append(joints[column == 0 ? 0 : 1]).Append(rule, widths[column] + 2);
        }

        text.Append(joints[2]).Append('\n');
    }

    private static void AppendLine(StringBuilder text, char side, IEnumerable<string> cells)
    {
        foreach (string cell in cells)
        {
            text.Append(side).Append(' ').Append(cell).Append(' ');
        }

        text.Append(side).Append('\n');
    }
}
