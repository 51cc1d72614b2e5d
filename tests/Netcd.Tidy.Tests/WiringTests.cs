using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Netcd.Tidy.Tests;

/// <summary>Keeps the core from offering ways of use that the product does not take.</summary>
public sealed class WiringTests
{
    private static IEnumerable<TypeDefinition> Core =>
        Product.Types.Where(static type => SourceType.Of(type)?.Project == "Netcd.Core");

    /// <summary>A second method for a request would let the simulator skip a check that clients pass.</summary>
    [Fact]
    public void Product_code_calls_every_method_of_the_request_api()
    {
        HashSet<string> called =
        [
            .. Product.Types.SelectMany(static type => Product.Code(type))
                .Select(static instruction => instruction.Operand).OfType<MethodReference>()
                .Select(static method => method.GetElementMethod().FullName),
        ];
        IEnumerable<string> dead = Core
            .Where(static type => type.Namespace == "Netcd.Core.Api" && type.Name.EndsWith("Api"))
            .SelectMany(static type => type.Methods)
            .Where(static method => !method.IsPrivate && !method.IsSpecialName)
            .Select(static method => method.FullName);

        Assert.NotEmpty(dead);
        Assert.Equal("", string.Join('\n', dead.Where(method => !called.Contains(method))));
    }

    /// <summary>With such a default, an unconnected part would still run, and do the wrong thing.</summary>
    [Fact]
    public void No_settable_property_of_a_core_class_has_a_delegate_or_service_as_its_default()
    {
        HashSet<string> services = [.. Core.Where(IsService).Select(static type => type.FullName)];
        IEnumerable<string> defaulted =
            from type in Core
            where IsService(type)
            from property in type.Properties
            where property.SetMethod is { IsPrivate: false }
            where services.Contains(property.PropertyType.FullName) || IsDelegate(property.PropertyType)
            where type.Methods.Any(method => method.IsConstructor && Assigns(method, property))
            select $"{type.Name}.{property.Name}";

        Assert.Equal("", string.Join(", ", defaulted));
    }

    // Records hold values and settings, and other classes have behavior.
    private static bool IsService(TypeDefinition type) =>
        !type.IsValueType && type.Methods.All(static method => method.Name != "<Clone>$");

    private static bool IsDelegate(TypeReference type) => type.Name.Split('`')[0] is "Func" or "Action";

    private static bool Assigns(MethodDefinition constructor, PropertyDefinition property) =>
        constructor.Body.Instructions.Any(instruction => instruction.OpCode == OpCodes.Stfld
            && ((FieldReference)instruction.Operand).Name == $"<{property.Name}>k__BackingField");
}
