using System.Text.RegularExpressions;

namespace Netcd.Guides.Tests.Pages;

/// <summary>Reads the commands of a page. Pure.</summary>
internal static partial class GuidePage
{
    /// <summary>The fences of a text, in order.</summary>
    public static IReadOnlyList<Block> Read(string text)
    {
        var blocks = new List<Block>();
        string[] lines = text.Split('\n');
        string note = "";
        string section = "";
        for (int i = 0; i < lines.Length; i++)
        {
            section = Heading().Match(lines[i]) is { Success: true } heading ? heading.Groups[1].Value.ToLowerInvariant().Replace(' ', '-') : section;
            if (Comment().Match(lines[i]) is { Success: true } comment)
            {
                note = comment.Groups[1].Value.Trim();
                if (note.Split(' ', 2) is [("Ctrl-C" or "after") and var word, var what])
                {
                    blocks.Add(new Block(word, section, i + 1, what, []));
                }
                else if (note == Block.NewMachine)
                {
                    blocks.Add(new Block(note, section, i + 1, "", []));
                }

                continue;
            }

            if (Fence().Match(lines[i]) is { Success: true } fence)
            {
                int end = Array.FindIndex(lines, i + 1, line => line.TrimEnd() == fence.Groups[1].Value + "```");
                int indent = fence.Groups[1].Length;
                string[] inside = [.. lines[(i + 1)..end].Select(line => line.Length >= indent ? line[indent..] : line)];
                string kind = fence.Groups[2].Value;
                blocks.Add(new Block(kind, section, i + 1, note, kind switch { "console" => Dialogue(inside), "sh" => [new Step(string.Join('\n', inside), null)], _ => [] }));
                i = end;
            }

            note = lines[i].Length == 0 ? note : "";
        }

        return blocks;
    }

    private static List<Step> Dialogue(string[] lines)
    {
        var steps = new List<Step>();
        foreach (string line in lines)
        {
            if (line.StartsWith("$ ", StringComparison.Ordinal))
            {
                steps.Add(new Step(line[2..], ""));
            }
            else
            {
                Step last = steps[^1];
                bool goesOn = line is ">" || line.StartsWith("> ", StringComparison.Ordinal);
                steps[^1] = goesOn && last.Output == "" ? last with { Command = $"{last.Command}\n{(line.Length > 2 ? line[2..] : "")}" } : last with { Output = last.Output + line + "\n" };
            }
        }

        return steps;
    }

    [GeneratedRegex(@"^ *<!-- (.*) -->$")]
    private static partial Regex Comment();

    [GeneratedRegex(@"^#+ (.*)$")]
    private static partial Regex Heading();

    [GeneratedRegex(@"^( *)```(\w*)")]
    private static partial Regex Fence();
}
