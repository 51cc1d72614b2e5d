using Mono.Cecil;

namespace Netcd.Tidy.Tests;

/// <summary>Arrows between namespaces point one way: who knows a part knows what lies below it, never above.</summary>
public sealed class LayerTests
{
    private const string Core = "Netcd.Core";
    private const string Server = "Netcd.Server";

    /// <summary>The directories of each layer, beginning with the lowest layer.</summary>
    private static readonly Dictionary<string, string[]> Layers = new()
    {
        [Core] = ["Runtime", "State", "Replication", "Bootstrap", "Api", "Duties", "Host"],
        [Server] =
        [
            "World Options",
            "Audit Calls Discovery Events Http Jwt Lifecycle Limits Listeners Logging Metrics Statistics Tls Tracing "
                + "Uploads",
            "Peers",
            "Grpc Refusals Gateway Classic Health Sharing WebConsole",
            "Startup Preflight Kubernetes",
        ],
    };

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
    /// entry points share their directory with the small types that all of its parts use.
    /// </summary>
    private static readonly string[] SingleUnitProjects = ["Netcd.Raft", "Netcd.Client"];

    private static IEnumerable<TypeDefinition> Checked =>
        Product.Types.Where(static type => !Entrances.Contains(type.FullName));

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
        static string? DirectoryOf(TypeReference type) =>
            SourceType.Of(type) is { } source && !SingleUnitProjects.Contains(source.Project)
                ? string.Join('/', [source.Project, .. source.Directories.Take(source.Project == Core ? 2 : 1)])
                : null;
        string[] cycles = DependencyGraph.Cycles(Product.Types, DirectoryOf);

        Assert.Contains(Product.Types, type => DirectoryOf(type) == "Netcd.Core/Runtime/Versions");
        Assert.True(cycles.Length == 0, "These directories depend on each other:\n" + string.Join('\n', cycles));
    }

    [Theory]
    [InlineData(Core)]
    [InlineData(Server)]
    public void Layers_use_only_the_layers_below_them(string project)
    {
        IEnumerable<string> upward =
            from type in Product.Types
            where SourceType.Of(type)?.Project == project
            from used in Product.References(type).Select(Product.Outermost).Distinct()
            where SourceType.Of(used)?.Project == project && LayerOf(used) > LayerOf(type)
            select $"{type.FullName} uses {used.FullName}";

        Assert.Equal("", string.Join('\n', upward));

        int LayerOf(TypeReference type) =>
            Array.FindIndex(Layers[project], layer => layer.Split(' ').Contains(SourceType.Of(type)!.Directories[0]));
    }

    [Theory]
    [InlineData(Core)]
    [InlineData(Server)]
    public void Every_directory_belongs_to_a_layer(string project) => Assert.Equal(
        Layers[project].SelectMany(static layer => layer.Split(' ')).Order(),
        SourceType.All.Where(type => type.Project == project)
            .Select(static type => type.Directories.FirstOrDefault("")).Distinct().Order());

    /// <summary>A public type keeps the namespace that the manual shows, and all of Raft is in that of its API.</summary>
    [Fact]
    public void Namespace_of_an_internal_type_follows_its_directory()
    {
        IEnumerable<string> misplaced = SourceType.All
            .Where(static type => !type.IsPublic && type.Project != "Netcd.Raft")
            .Where(static type => type.Namespace != string.Join('.', [RootOf(type.Project), .. type.Directories]))
            .Select(static type => type.FullName);

        Assert.Empty(misplaced);

        static string RootOf(string project) =>
            project == "Netcd.Rpc.Server" ? "Netcd.Rpc" : project.StartsWith('e') ? "Netcd.E" + project[1..] : project;
    }
}
