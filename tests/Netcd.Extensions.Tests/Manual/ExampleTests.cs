using System.Runtime.CompilerServices;

namespace Netcd.Extensions.Tests.Manual;

public sealed class ExampleTests
{
    [Fact]
    public void Every_example_is_compiled()
    {
        string here = Folder();
        string root = Path.GetFullPath(Path.Join(here, "../../.."));
        string code = Flatten(string.Concat(Directory.GetFiles(here, "*.cs").Concat(Directory.GetFiles(Path.Join(root, "samples"), "*.cs")).Select(File.ReadAllText)));
        string[] guides = ["dotnet.md", "production.md", "from-dotnet-etcd.md"];
        string[] pages =
        [
            .. Directory.GetFiles(Path.Join(root, "packaging/nuget"), "Netcd.Extensions*.md"),
            .. guides.Select(guide => Path.Join(root, "docs/guides/dotnet", guide)),
        ];
        Assert.True(pages.Length >= 4);
        foreach (string page in pages)
        {
            string[] examples = [.. File.ReadAllText(page).Split("```csharp\n").Skip(1).Select(static rest => rest.Split("```")[0])];
            Assert.NotEmpty(examples);
            Assert.All(examples, example => Assert.True(code.Contains(Flatten(example), StringComparison.Ordinal), $"{page}: is in no file of {here}:\n{example}"));
        }
    }

    /// <summary>The lines without their indentation.</summary>
    private static string Flatten(string text) => string.Join('\n', text.Split('\n').Select(static line => line.Trim()));

    private static string Folder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
