using System.Runtime.CompilerServices;

namespace Netcd.Embedded.Tests;

/// <summary>The code that users read is code that is compiled and run here.</summary>
public sealed class ReadmeTests
{
    private const string Fence = "```";

    [Theory]
    [InlineData("docs/guides/dotnet/embedding.md")]
    [InlineData("src/Netcd.Embedded/README.md")]
    [InlineData("src/Netcd.Testing/README.md")]
    public void Code_is_that_of_the_examples(string page)
    {
        string tests = Path.GetDirectoryName(ThisFile())!;
        string examples =
            string.Concat(Directory.EnumerateFiles(Path.Join(tests, "Examples"), "*.cs").Select(ReadExample));
        string[] blocks = [.. File.ReadAllText(Path.Join(tests, "../..", page)).Split(Fence + "csharp\n").Skip(1).Select(static rest => rest[..rest.IndexOf(Fence, StringComparison.Ordinal)])];
        Assert.NotEmpty(blocks);
        Assert.All(blocks, block => Assert.Contains(WithoutIndents(block), examples, StringComparison.Ordinal));
    }

    /// <summary>Returns an example without its namespace, which the pages leave out.</summary>
    private static string ReadExample(string file) =>
        WithoutIndents(File.ReadAllText(file)).Replace("namespace Netcd.Embedded.Tests.Examples;\n\n", "");

    private static string ThisFile([CallerFilePath] string path = "") => path;

    private static string WithoutIndents(string code) => string.Join('\n', code.Trim().Split('\n').Select(static line => line.Trim())) + "\n";
}
