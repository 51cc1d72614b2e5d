using System.Text.RegularExpressions;

namespace Netcd.TestSupport;

/// <summary>Keeps the generated pages in <c>docs/reference</c> equal to what the code produces.</summary>
internal static partial class ReferencePage
{
    /// <summary>The sentence that tells readers of a generated page not to edit it.</summary>
    public const string Notice =
        "This page is generated from the code. To update it, run `scripts/update-reference.sh`.";

    /// <summary>The root directory of the repository.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>Compares a page with its generated text, or writes it if NETCD_WRITE_REFERENCE is set.</summary>
    /// <exception cref="InvalidDataException">The page is out of date.</exception>
    public static void Verify(string name, string generated)
    {
        string path = Path.Join(Root, "docs", "reference", name);
        generated = generated.ReplaceLineEndings("\n");
        if (Environment.GetEnvironmentVariable("NETCD_WRITE_REFERENCE") is { Length: > 0 })
        {
            File.WriteAllText(path, generated);
        }

        string stored = File.ReadAllText(path);
        if (stored != generated)
        {
            int line = stored.AsSpan(0, stored.AsSpan().CommonPrefixLength(generated)).Count('\n') + 1;
            throw new InvalidDataException(
                $"docs/reference/{name} is out of date from line {line}. Run scripts/update-reference.sh.");
        }
    }

    /// <summary>Formats a table row whose cells are already Markdown.</summary>
    public static string Row(params string[] cells) =>
        $"| {string.Join(" | ", cells.Select(static cell => cell.Replace("|", "\\|").Replace('\n', ' ')))} |\n";

    /// <summary>Formats the first two lines of a table.</summary>
    public static string Header(params string[] titles) =>
        $"\n{Row(titles)}|{string.Concat(titles.Select(static _ => "---|"))}\n";

    /// <summary>Formats a value as code. An empty value stays empty.</summary>
    public static string Code(string value) => value.Length == 0 ? "" : $"`{value}`";

    /// <summary>Escapes a help text, so that Markdown does not take parts of it for HTML or emphasis.</summary>
    public static string Escape(string text) =>
        CodeOrMarkup().Replace(text, static match => match.Value[0] == '`' ? match.Value : "\\" + match.Value);

    private static string FindRoot()
    {
        string? directory = AppContext.BaseDirectory;
        while (directory is not null && !File.Exists(Path.Join(directory, "netcd.slnx")))
        {
            directory = Path.GetDirectoryName(directory);
        }

        return directory ?? throw new DirectoryNotFoundException("The tests must run inside the repository.");
    }

    [GeneratedRegex("`[^`]*`|[<*]")]
    private static partial Regex CodeOrMarkup();
}
