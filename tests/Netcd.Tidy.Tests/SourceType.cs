using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Netcd.Tidy.Tests;

/// <summary>A type of the product that is declared in a source file.</summary>
/// <param name="Project">The directory of its project.</param>
/// <param name="Directories">The directories between the project and the file.</param>
/// <param name="Namespace">The namespace of the file.</param>
/// <param name="Name">Its name, without type parameters.</param>
/// <param name="IsPublic">Whether it is public.</param>
internal sealed partial record SourceType(
    string Project, string[] Directories, string Namespace, string Name, bool IsPublic)
{
    private static readonly Lazy<ILookup<string, SourceType>> ByName =
        new(static () => Product.Sources("src").SelectMany(In).ToLookup(static type => type.FullName));

    public static IEnumerable<SourceType> All => ByName.Value.Select(static parts => parts.First());

    public string FullName => $"{Namespace}.{Name}";

    /// <summary>Returns the declaration of a compiled type, or null if it is generated or from a library.</summary>
    public static SourceType? Of(TypeReference type) => ByName.Value[type.FullName.Split('`')[0]].FirstOrDefault();

    private static IEnumerable<SourceType> In(string path)
    {
        string[] parts = Path.GetRelativePath(Path.Join(Product.Root, "src"), path).Split('/', '\\');
        string text = File.ReadAllText(path);
        string space = NamespaceDeclaration().Match(text).Groups[1].Value;
        return TypeDeclaration().Matches(text).Select(type =>
            new SourceType(parts[0], parts[1..^1], space, type.Groups[2].Value, type.Groups[1].Value == "public"));
    }

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex NamespaceDeclaration();

    [GeneratedRegex(
        @"^(public|internal) (?:\w+ )*?(?:class|struct|interface|enum|record(?: struct)?) (\w+)",
        RegexOptions.Multiline)]
    private static partial Regex TypeDeclaration();
}
