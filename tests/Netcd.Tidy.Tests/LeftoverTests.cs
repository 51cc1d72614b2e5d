using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Netcd.Tidy.Tests;

/// <summary>Nothing is kept that the product does not use.</summary>
public sealed partial class LeftoverTests
{
    /// <summary>Libraries for other programs: what they offer need not be used here.</summary>
    private static readonly string[] Libraries = ["Netcd.Client", "Netcd.Raft"];

    [Fact]
    public void Every_setting_is_read()
    {
        // A record compares and prints all that it has, which is no use of it.
        var read = Product.Types.SelectMany(static type => Product.Code(type, static method => !Product.IsGenerated(method))).Select(static i => i.Operand).OfType<MethodReference>()
            .Select(static method => $"{method.DeclaringType.FullName}.{method.Name}").ToHashSet();
        IEnumerable<string> unread = Product.Types.Where(static type => type.Name.EndsWith("Options", StringComparison.Ordinal))
            .SelectMany(static type => type.Properties).Where(static property => property.GetMethod is { IsPrivate: false } && property.SetMethod is not null)
            .Where(property => !read.Contains($"{property.DeclaringType.FullName}.{property.GetMethod.Name}"))
            .Select(static property => $"{property.DeclaringType.Name}.{property.Name}");
        Assert.True(!unread.Any(), "settings that nobody reads: " + string.Join(", ", unread));
    }

    [Fact]
    public void Every_type_is_used_by_the_product()
    {
        // By name, because a constant leaves no trace in the code that uses it.
        var files = Product.Sources("src").Select(static path => (Path: path, Words: Word().Matches(File.ReadAllText(path)).Select(static m => m.Value).ToHashSet())).ToArray();
        IEnumerable<string> unused = Product.Types
            .Where(static type => !Libraries.Contains(type.Module.Assembly.Name.Name) && type.Module.EntryPoint?.DeclaringType != type && !IsFromContract(type))
            .Where(static type => !type.Methods.Any(static m => m.CustomAttributes.Any(static a => a.AttributeType.Name == "ExtensionAttribute")))
            .Where(type => !files.Any(file => IsElsewhere(file.Path, PlainName(type)) && file.Words.Contains(PlainName(type))))
            .Select(static type => type.FullName);
        Assert.True(!unused.Any(), "types that only their own file or tests use: " + string.Join(", ", unused));
    }

    private static string PlainName(TypeDefinition type) => type.Name.Split('`')[0];

    /// <summary>Whether it was made from a protobuf contract, which has more than we use.</summary>
    private static bool IsFromContract(TypeDefinition type) =>
        type.Interfaces.Any(static i => i.InterfaceType.Name.StartsWith("IMessage", StringComparison.Ordinal)) || type.Name.EndsWith("Reflection", StringComparison.Ordinal)
        || (type.IsEnum && type.Module.Assembly.Name.Name == "Netcd.Protocol");

    private static bool IsElsewhere(string path, string type) => Path.GetFileName(path).Split('.')[0] != type;

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
