using System.Text.RegularExpressions;

namespace Netcd.Tidy.Tests;

/// <summary>Limits the size of whole types, because partial files share their fields and so split nothing.</summary>
public sealed partial class TypeSizeTests
{
    private const int MaxLines = 750;

    /// <summary>The types that may be larger, each with its own limit.</summary>
    private static readonly Dictionary<string, int> Exceptions = new()
    {
        // It is the Raft state machine, which is checked step by step against the traces of etcd's library.
        ["RaftNode"] = 1700,

        // It has no state, and its methods are a documented API.
        ["RaftCodec"] = 900,

        // Its methods all work on the one published state of the keys.
        ["MvccStore"] = 1000,

        // Lookups, inserts and pruning follow one locking protocol over the nodes of one tree.
        ["KeyIndex"] = 900,
    };

    [Fact]
    public void No_type_is_larger_than_its_limit()
    {
        IEnumerable<string> tooLarge = PartialTypes()
            .Where(static type => type.Lines > Exceptions.GetValueOrDefault(type.Name, MaxLines))
            .Select(static type => $"{type.Name} has {type.Lines} lines");

        Assert.Equal("", string.Join(", ", tooLarge));
    }

    [Fact]
    public void Every_exception_is_still_needed()
    {
        IEnumerable<string> large = PartialTypes()
            .Where(static type => type.Lines > MaxLines)
            .Select(static type => type.Name);

        Assert.Empty(Exceptions.Keys.Except(large));
    }

    /// <summary>A type in a single file is already limited by the size of that file.</summary>
    private static IEnumerable<(string Name, int Lines)> PartialTypes() =>
        from path in Product.Sources("src").Concat(Product.Sources("tools"))
        let text = File.ReadAllText(path)
        from declaration in PartialType().Matches(text)
        group text.Count('\n') by (Namespace().Match(text).Value, Name: declaration.Groups[1].Value) into type
        select (type.Key.Name, type.Sum());

    [GeneratedRegex(@"^\w[\w ]* partial (?:record )?(?:class |struct )?(\w+)", RegexOptions.Multiline)]
    private static partial Regex PartialType();

    [GeneratedRegex(@"^namespace [\w.]+", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
