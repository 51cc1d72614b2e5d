namespace Netcd.CommandLine.Output;

/// <summary>Writes rows in aligned columns without borders.</summary>
internal static class ColumnText
{
    /// <summary>Writes the rows. The first <paramref name="numbers"/> columns are aligned to the right.</summary>
    public static void Columns(this TextOutput output, int numbers, IEnumerable<string[]> rows)
    {
        string[][] cells = [.. rows.Select(static row => Array.ConvertAll(row, TerminalText.Printable))];
        int[] widths = [.. cells[0].Select((_, i) => cells.Max(row => TerminalText.WidthOf(row[i])))];
        foreach (string[] row in cells)
        {
            output.Line(string.Join("  ", row.Select(Pad)).TrimEnd());
        }

        string Pad(string cell, int column) =>
            cell.Insert(column < numbers ? 0 : cell.Length, new(' ', widths[column] - TerminalText.WidthOf(cell)));
    }
}
