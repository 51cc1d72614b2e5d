namespace Netcd.Guides.Tests.Pages;

/// <summary>How pages are read and compared.</summary>
public sealed class PageTests
{
    [Theory]
    [InlineData("lease 694da1fcac45a207 granted with TTL(60s)", "lease 694da29cd62f0007 granted with TTL(60s)", true)]
    [InlineData("OK", "Error: no", false)]
    [InlineData("a\nb", "b\na", false)]
    [InlineData("a\nb", "a", false)]
    [InlineData("a", "a\nb", false)]
    [InlineData("a\n…", "a\nb\nc", true)]
    [InlineData("Error: …", "Error: no", true)]
    [InlineData("revision 4", "revision 5", false)]
    [InlineData("│  25 kB │", "│ 1.2 MB │", true)]
    [InlineData("3", "0", false)]
    public void What_may_differ_differs_and_nothing_else(string expected, string actual, bool fits) => Assert.Equal(fits, Expectation.Fits(expected, actual, anyOrder: false));

    [Fact]
    public void Jobs_in_the_background_write_when_they_want()
    {
        Assert.True(Expectation.Fits("OK\nPUT", "PUT\nOK", anyOrder: true));
        Assert.False(Expectation.Fits("OK\nPUT", "PUT\nOK\nPUT", anyOrder: true));
    }

    [Fact]
    public void Commands_and_answers_are_told_apart()
    {
        IReadOnlyList<Block> blocks = GuidePage.Read("# A page\n\n```console\n$ cat <<X\n> word\n> X\nword\n$ true\n```\n\n<!-- terminal one -->\n```console\n$ etcd\n…\n```\n<!-- Ctrl-C one -->\n```yaml\na: b\n```\n");
        Assert.Equal([new Step("cat <<X\nword\nX", "word\n"), new Step("true", "")], blocks[0].Steps);
        Assert.Equal(("a-page", 3), (blocks[0].Section, blocks[0].Line));
        Assert.Equal(["console", "console", "Ctrl-C", "yaml"], blocks.Select(static b => b.Kind));
        Assert.Equal([null, "one", "one", null], blocks.Select(static b => b.Terminal));
        Assert.Empty(blocks[3].Steps);
    }

    /// <summary>A job that keeps running would print between the outputs of later commands, at unpredictable times.</summary>
    [Fact]
    public void A_background_job_logs_to_a_file_or_is_stopped_in_the_same_block()
    {
        IEnumerable<string> unstopped =
            from page in Directory.EnumerateFiles(Path.Join(RepositoryPaths.Root, "docs/guides"), "*.md")
                .Append(Path.Join(RepositoryPaths.Root, "README.md"))
            from block in GuidePage.Read(File.ReadAllText(page))
            from step in block.Steps
            where step.LeavesJobs && !step.Command.Contains("2>", StringComparison.Ordinal)
            where !block.Steps[^1].Command.StartsWith("kill ", StringComparison.Ordinal)
            select $"{Path.GetFileName(page)}: {step.Command}";
        Assert.Empty(unstopped);
    }

    [Fact]
    public void Every_guide_is_in_the_list()
    {
        string folder = Path.Join(RepositoryPaths.Root, "docs/guides");
        string list = File.ReadAllText(Path.Join(RepositoryPaths.Root, "docs/README.md"));
        Assert.All(
            Directory.EnumerateFiles(folder, "*.md"),
            path => Assert.Contains($"](guides/{Path.GetFileName(path)})", list));
    }
}
