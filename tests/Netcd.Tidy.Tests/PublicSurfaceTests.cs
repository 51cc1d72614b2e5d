using Mono.Cecil;

namespace Netcd.Tidy.Tests;

/// <summary>Keeps the public API down to what a program that follows the manual needs.</summary>
public sealed class PublicSurfaceTests
{
    private const int MaxPublicTypes = 180;

    /// <summary>These packages are small, and the manual documents them as a whole.</summary>
    private static readonly string[] WholePackages = ["Netcd.Raft", "Netcd.Extensions", "Netcd.Embedded"];

    /// <summary>The types that programs name or catch without getting them from another public type.</summary>
    private static readonly string[] EntryPoints =
    [
        "EtcdClient", "EtcdClientExtensions", "EtcdKeys", "EtcdException", "RpcException", "LeaseLostException",
        "WatchCanceledException", "WatchCompactedException", "InMemoryEtcd", "EtcdServer", "LocalDisk", "NullLog",
        "MemberStartException", "MemberFaultedException", "MemberRestartException", "BootstrapException",
        "IncompatibleClusterException", "Condition", "Operation",
    ];

    private static IEnumerable<TypeDefinition> Public =>
        Product.Types.Where(static type => type.IsPublic && SourceType.Of(type) is not null);

    [Fact]
    public void Few_handwritten_types_are_public() =>
        Assert.InRange(SourceType.All.Count(static type => type.IsPublic), 1, MaxPublicTypes);

    [Fact]
    public void Every_public_type_is_reachable_from_a_documented_entry_point()
    {
        Dictionary<string, TypeDefinition> unreached = Public.ToDictionary(static type => type.FullName);
        var next = new Queue<TypeReference>(Public.Where(static type =>
            EntryPoints.Contains(type.Name) || WholePackages.Any(SourceType.Of(type)!.Project.StartsWith)));
        while (next.TryDequeue(out TypeReference? reached))
        {
            if (unreached.Remove(Product.Outermost(reached).FullName, out TypeDefinition? type))
            {
                SignaturesOf(type).SelectMany(Product.Parts).ToList().ForEach(next.Enqueue);
            }
        }

        Assert.Empty(unreached.Keys);
    }

    [Fact]
    public void No_type_is_obsolete_hidden_or_forwarded()
    {
        Assert.DoesNotContain(Product.Types, static type => !type.IsValueType && type.CustomAttributes.Any(
            static attribute => attribute.AttributeType.Name is "ObsoleteAttribute" or "EditorBrowsableAttribute"));
        Assert.DoesNotContain(Product.Types, static type => type.Module.HasExportedTypes);
    }

    private static IEnumerable<TypeReference> SignaturesOf(TypeDefinition type) => Product.WithNested(type)
        .Where(static part => part.IsPublic || part.IsNestedPublic)
        .SelectMany(static part => part.Methods.Where(static method => method.IsPublic)
            .SelectMany(static m => m.Parameters.Select(static p => p.ParameterType).Append(m.ReturnType))
            .Concat(part.Fields.Where(static field => field.IsPublic).Select(static field => field.FieldType))
            .Concat(part.Interfaces.Select(static implemented => implemented.InterfaceType))
            .Append(part.BaseType));
}
