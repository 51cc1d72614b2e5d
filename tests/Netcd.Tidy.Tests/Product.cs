using System.Reflection;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Netcd.Tidy.Tests;

/// <summary>The compiled product: every type of the assemblies under <c>src</c>, and what their code refers to. Read once.</summary>
internal static class Product
{
    private static readonly Lazy<TypeDefinition[]> LoadedTypes = new(static () => Load(AppContext.BaseDirectory));

    /// <summary>The folder of the repository.</summary>
    public static string Root { get; } = Path.GetFullPath(
        typeof(Product).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(static a => a.Key == "RepositoryRoot").Value!);

    /// <summary>Pages that explain the code by its names.</summary>
    public static IReadOnlyList<string> DesignPages { get; } =
    [
        "docs/internals/architecture.md", "docs/internals/simulation.md", "tools/Netcd.Simulation/README.md",
        "CONTRIBUTING.md",
    ];

    /// <summary>Types that are not nested; generated ones are left out.</summary>
    public static IReadOnlyList<TypeDefinition> Types => LoadedTypes.Value;

    /// <summary>Sources below a folder of the repository, generated ones left out.</summary>
    public static IEnumerable<string> Sources(string folder) => Directory.EnumerateFiles(Path.Join(Root, folder), "*.cs", SearchOption.AllDirectories)
        .Select(static path => path.Replace('\\', '/'))
        .Where(static path => !path.Contains("/obj/", StringComparison.Ordinal) && !path.Contains("/bin/", StringComparison.Ordinal));

    /// <summary>A type with all that is nested in it, lambdas and state machines too.</summary>
    public static IEnumerable<TypeDefinition> WithNested(TypeDefinition type) => type.NestedTypes.SelectMany(WithNested).Prepend(type);

    /// <summary>The instructions of a type and of what is nested in it.</summary>
    /// <param name="type">Where to look.</param>
    /// <param name="methods">Which methods count; all without it.</param>
    public static IEnumerable<Instruction> Code(TypeDefinition type, Func<MethodDefinition, bool>? methods = null) =>
        WithNested(type).SelectMany(static t => t.Methods).Where(m => m.HasBody && methods?.Invoke(m) != false).SelectMany(static m => m.Body.Instructions);

    /// <summary>Whether the compiler made it, not somebody who wrote it down.</summary>
    public static bool IsGenerated(Mono.Cecil.ICustomAttributeProvider member) =>
        member.CustomAttributes.Any(static a => a.AttributeType.Name is "CompilerGeneratedAttribute" or "GeneratedCodeAttribute");

    /// <summary>Every type that a type names: in its declaration, its members and its code.</summary>
    public static IEnumerable<TypeReference> References(TypeDefinition type)
    {
        foreach (TypeDefinition part in WithNested(type))
        {
            IEnumerable<TypeReference?> declared = part.Interfaces.Select(static i => i.InterfaceType)
                .Concat(part.Fields.Select(static f => f.FieldType))
                .Concat(part.Methods.SelectMany(static m => m.Parameters.Select(static p => p.ParameterType).Append(m.ReturnType)))
                .Concat(part.Methods.Where(static m => m.HasBody).SelectMany(static m => m.Body.Variables.Select(static v => v.VariableType)
                    .Concat(m.Body.ExceptionHandlers.Select(static h => h.CatchType))))
                .Append(part.BaseType);
            foreach (TypeReference? one in declared)
            {
                foreach (TypeReference found in Parts(one))
                {
                    yield return found;
                }
            }
        }

        foreach (Instruction instruction in Code(type))
        {
            IEnumerable<TypeReference> named = instruction.Operand switch
            {
                TypeReference one => Parts(one),
                GenericInstanceMethod method => Parts(method.DeclaringType).Concat(method.GenericArguments.SelectMany(Parts)),
                MemberReference member => Parts(member.DeclaringType),
                _ => [],
            };
            foreach (TypeReference found in named)
            {
                yield return found;
            }
        }
    }

    /// <summary>The type that is not nested and holds this one.</summary>
    public static TypeReference Outermost(TypeReference type) => type.DeclaringType is { } outer ? Outermost(outer) : type;

    /// <summary>The types that a type is made of: itself, and what fills its type parameters.</summary>
    public static IEnumerable<TypeReference> Parts(TypeReference? type) => type switch
    {
        null or GenericParameter => [],
        GenericInstanceType generic => generic.GenericArguments.SelectMany(Parts).Prepend(generic.ElementType),
        TypeSpecification special => Parts(special.ElementType),
        _ => [type],
    };

    /// <summary>The types of the product's assemblies in a folder.</summary>
    public static TypeDefinition[] Load(string folder)
    {
        IEnumerable<string> names = Directory.EnumerateFiles(folder, "*.dll")
            .Where(static path => Path.GetFileName(path) is var name && !name.EndsWith(".Tests.dll", StringComparison.Ordinal) && (name.StartsWith("Netcd.", StringComparison.Ordinal) || name.StartsWith("etcd", StringComparison.Ordinal)));
        return [.. names.Select(AssemblyDefinition.ReadAssembly)
            .SelectMany(static assembly => assembly.MainModule.Types)
            .Where(static type => type.Namespace.StartsWith("Netcd", StringComparison.Ordinal) && !IsGenerated(type))];
    }
}
