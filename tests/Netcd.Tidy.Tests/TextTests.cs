using System.Text.RegularExpressions;

namespace Netcd.Tidy.Tests;

/// <summary>Sources and pages as people read them.</summary>
public sealed partial class TextTests
{
    private const int MaxLines = 400;

    [Fact]
    public void A_file_is_short_enough_to_be_read_at_once() =>
        Assert.Equal("", string.Join(", ", AllSources().Where(static path => File.ReadLines(path).Count() > MaxLines).Select(Relative)));

    [Fact]
    public void A_comment_names_no_page_that_is_not_here()
    {
        var names = Pages().Select(Path.GetFileName).ToHashSet();
        IEnumerable<string> dangling = AllSources().SelectMany(path => Comment().Matches(File.ReadAllText(path)).Select(static m => m.Value)
            .SelectMany(static comment => Page().Matches(comment)).Where(page => !names.Contains(Path.GetFileName(page.Value))).Select(page => $"{Relative(path)}: {page.Value}"));
        Assert.True(!dangling.Any(), "pages that are not here: " + string.Join(", ", dangling));
    }

    [Fact]
    public void A_page_about_the_design_names_types_that_are_there()
    {
        var names = Product.Types.SelectMany(static type => type.Methods.Select(static m => m.Name).Concat(type.Properties.Select(static p => p.Name))
            .Concat(type.Fields.Select(static f => f.Name)).Append(type.Name.Split('`')[0])).ToHashSet();
        names.UnionWith(AllSources().Select(static path => Path.GetFileName(path).Split('.')[0]));
        IEnumerable<string> gone = Product.DesignPages.SelectMany(page => Identifier().Matches(File.ReadAllText(Path.Join(Product.Root, page)))
            .Where(match => match.Groups[1].Captures.Any(part => !names.Contains(part.Value))).Select(match => $"{page}: {match.Value}"));
        Assert.True(!gone.Any(), "names that no type or member has: " + string.Join(", ", gone.Distinct()));
    }

    [Fact]
    public void A_link_leads_somewhere()
    {
        IEnumerable<string> dead = Pages().SelectMany(static path => Link().Matches(File.ReadAllText(path)).Select(static m => m.Groups[1].Value)
            .Where(static target => !target.Contains("://", StringComparison.Ordinal) && !target.StartsWith('#'))
            .Where(target => !Path.Exists(Path.Join(Path.GetDirectoryName(path), target.Split('#')[0])))
            .Select(target => $"{Relative(path)}: {target}"));
        Assert.Empty(dead);
    }

    [Fact]
    public void A_link_to_a_section_names_an_existing_heading()
    {
        var anchors = Pages().ToDictionary(Path.GetFullPath, static path => Anchors(path).ToHashSet());
        IEnumerable<string> dead =
            from path in anchors.Keys
            from Match link in SectionLink().Matches(File.ReadAllText(path))
            let page = link.Groups["page"].Value
            let target = page.Length == 0 ? path : Path.GetFullPath(page, Path.GetDirectoryName(path)!)
            where !anchors.GetValueOrDefault(target, []).Contains(link.Groups["anchor"].Value)
            select $"{Relative(path)}: {link.Value}";
        Assert.Empty(dead);
    }

    // GitHub lowercases a heading, drops its punctuation, and replaces its spaces with hyphens.
    private static IEnumerable<string> Anchors(string path) =>
        Heading().Matches(CodeBlock().Replace(File.ReadAllText(path), ""))
            .Select(static heading => Punctuation().Replace(heading.Groups[1].Value, ""))
            .Select(static words => words.ToLowerInvariant().Replace(' ', '-'));

    private static IEnumerable<string> AllSources() =>
        ((string[])["src", "tests", "tools", "bench"]).SelectMany(Product.Sources);

    private static IEnumerable<string> Pages() => Directory.EnumerateFiles(Product.Root, "*.md")
        .Concat(((string[])["docs", "src", "tests", "tools", "bench", "scripts"]).SelectMany(static folder => Directory.EnumerateFiles(Path.Join(Product.Root, folder), "*.md", SearchOption.AllDirectories)))
        .Select(static path => path.Replace('\\', '/'))
        .Where(static path => !path.Contains("/bin/", StringComparison.Ordinal) && !path.Contains("/obj/", StringComparison.Ordinal) && !path.Contains("/node_modules/", StringComparison.Ordinal));

    private static string Relative(string path) => Path.GetRelativePath(Product.Root, path);

    [GeneratedRegex(@"//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"[\w./-]+\.md\b")]
    private static partial Regex Page();

    /// <summary>Two words at least: <c>RaftLoop</c>, <c>KvApi.PutAsync</c>.</summary>
    [GeneratedRegex(@"`(?:([A-Z][a-z0-9]+(?:[A-Z][a-z0-9]*)+)\.?)+`")]
    private static partial Regex Identifier();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\]\((?<page>[\w./-]+\.md)?#(?<anchor>[^)\s]+)\)")]
    private static partial Regex SectionLink();

    [GeneratedRegex(@"^#+ (.+)", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"^ *```.*?^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
