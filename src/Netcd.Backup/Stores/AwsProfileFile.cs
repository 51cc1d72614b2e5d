namespace Netcd.Backup.Stores;

/// <summary>The content of an AWS configuration or credentials file.</summary>
/// <param name="Path">The path, for error messages.</param>
/// <param name="Text">The text, which is empty if the file does not exist.</param>
internal sealed record AwsProfileFile(string Path, string Text)
{
    /// <summary>Adds the settings of some sections to a dictionary, with a prefix before each name.</summary>
    /// <returns>Whether one of the sections exists.</returns>
    /// <exception cref="IOException">A line is malformed, and skipping it could lose a setting.</exception>
    public bool CopySections(string[] sections, string prefix, Dictionary<string, string> settings)
    {
        bool exists = false;
        bool? isSelected = null;
        (string Name, int Indent)? parent = null;
        foreach ((int index, string raw) in Text.ReplaceLineEndings("\n").Split('\n').Index())
        {
            // A comment after a value needs white space before it, because a secret may contain these characters.
            string line = (" " + raw).Split([" #", " ;", "\t#", "\t;"], StringSplitOptions.None)[0].Trim();
            if (line.StartsWith('['))
            {
                string header = line.IndexOf(']') is > 0 and var end ? line[1..end] : throw Malformed(index);
                string[] words = header.Split([' ', '\t', '"', '\''], StringSplitOptions.RemoveEmptyEntries);
                isSelected = sections.Contains(string.Join(' ', words));
                exists |= isSelected.Value;
                parent = null;
            }
            else if (line.Length > 0 && isSelected != false)
            {
                string[] parts = line.Split(['=', ':'], 2, StringSplitOptions.TrimEntries);
                if (isSelected is null || parts is not [var key, var value] || key.Any(char.IsWhiteSpace))
                {
                    throw Malformed(index);
                }

                int indent = raw.Length - raw.TrimStart().Length;
                parent = indent > parent?.Indent ? parent : null;
                if (value.Length == 0)
                {
                    parent ??= (key + ".", indent);
                }
                else if (key.Equals("credential_process", StringComparison.OrdinalIgnoreCase) && parent is null)
                {
                    // Quotes and semicolons are a part of the command.
                    settings[prefix + "credential_process"] = raw.Split(['=', ':'], 2)[1].Trim();
                }
                else
                {
                    settings[(prefix + parent?.Name + key).ToLowerInvariant()] =
                        value is ['"', .., '"'] or ['\'', .., '\''] ? value[1..^1] : value;
                }
            }
        }

        return exists;
    }

    // The message does not quote the line, because it may hold a secret.
    private IOException Malformed(int index) =>
        new($"line {index + 1} of {Path} is malformed: write NAME = VALUE below a [SECTION], and save it as UTF-8");
}
