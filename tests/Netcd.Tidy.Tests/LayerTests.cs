using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Netcd.Tidy.Tests;

/// <summary>Arrows between namespaces point one way: who knows a part knows what lies below it, never above.</summary>
public sealed partial class LayerTests
{
    /// <summary>
    /// The entrances of the client library and of hosting. Programs are written against their names, and against the names of the small types beside
    /// them that everything below uses too, so their namespaces cannot be told apart any more. What applications need of the client is in one namespace.
    /// </summary>
    private static readonly string[] Entrances =
    [
        "Netcd.Client.EtcdClient", "Netcd.Client.IEtcdClient", "Netcd.Client.EtcdClientExtensions", "Netcd.Client.IEtcdSession", "Netcd.Client.IAtomicScope",
        "Netcd.Client.EtcdKeys", "Netcd.Client.EtcdMirror`1", "Netcd.Client.EtcdTransaction", "Netcd.Server.Hosting.EtcdServer",
    ];

    /// <summary>
    /// In these libraries, directories only group files. Raft is one state machine in one namespace, and the client's
    /// released entry points share their directory with the small types that all of its parts use.
    /// </summary>
    private static readonly string[] SingleUnitProjects = ["Netcd.Raft", "Netcd.Client"];

    private static IEnumerable<TypeDefinition> Checked =>
        Product.Types.Where(static type => !Entrances.Contains(type.FullName) && !IsFormerName(type));

    [Fact]
    public void Namespaces_do_not_use_each_other_in_circles()
    {
        string[] cycles = DependencyGraph.Cycles(
            Checked, static type => type.Namespace.StartsWith("Netcd", StringComparison.Ordinal) ? type.Namespace : null);

        Assert.True(cycles.Length == 0, "namespaces in circles:\n" + string.Join('\n', cycles));
    }

    /// <summary>A subdirectory counts as a part of the directory of the project that contains it.</summary>
    [Fact]
    public void Directories_have_no_dependency_cycles()
    {
        var directories = new Dictionary<string, string>();
        foreach (string path in Product.Sources("src"))
        {
            string[] parts = Path.GetRelativePath(Path.Join(Product.Root, "src"), path).Split('/', '\\');
            string text = SingleUnitProjects.Contains(parts[0]) ? "" : File.ReadAllText(path);
            string space = NamespaceDeclaration().Match(text).Groups[1].Value;
            foreach (Match type in TypeDeclaration().Matches(text))
            {
                directories[$"{space}.{type.Groups[1]}"] = string.Join('/', parts[..^1].Take(2));
            }
        }

        string? DirectoryOf(TypeReference type) => directories.GetValueOrDefault(type.FullName.Split('`')[0]);
        string[] cycles = DependencyGraph.Cycles(Product.Types.Where(static type => !IsFormerName(type)), DirectoryOf);

        Assert.Contains(Product.Types, type => DirectoryOf(type) == "Netcd.Core/Runtime/Versions");
        Assert.True(cycles.Length == 0, "These directories depend on each other:\n" + string.Join('\n', cycles));
    }

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex NamespaceDeclaration();

    [GeneratedRegex(
        @"^(?:public|internal) (?:\w+ )*?(?:class|struct|interface|enum|record(?: struct)?) (\w+)", RegexOptions.Multiline)]
    private static partial Regex TypeDeclaration();

    /// <summary>An obsolete wrapper has to stay in the namespace that it was released in.</summary>
    private static bool IsFormerName(TypeDefinition type) =>
        type.CustomAttributes.Any(static a => a.AttributeType.Name == nameof(ObsoleteAttribute)) && !type.IsValueType;
}
