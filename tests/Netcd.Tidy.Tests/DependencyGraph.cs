using Mono.Cecil;

namespace Netcd.Tidy.Tests;

/// <summary>Finds dependency cycles between groups of types.</summary>
internal static class DependencyGraph
{
    /// <summary>Describes each dependency that is part of a cycle.</summary>
    /// <param name="types">The types whose dependencies count.</param>
    /// <param name="groupOf">Returns the group of a type that is not nested, or null if it is in no group.</param>
    public static string[] Cycles(IEnumerable<TypeDefinition> types, Func<TypeReference, string?> groupOf)
    {
        var examples = new Dictionary<(string From, string To), string>();
        foreach (TypeDefinition type in types)
        {
            foreach (TypeReference used in Product.References(type).Select(Product.Outermost).Distinct())
            {
                if (groupOf(type) is { } from && groupOf(used) is { } to && from != to)
                {
                    examples.TryAdd((from, to), $"{type.Name} uses {used.Name}");
                }
            }
        }

        ILookup<string, string> targets = examples.Keys.ToLookup(static edge => edge.From, static edge => edge.To);
        return [.. examples
            .Where(edge => Reaches(targets, edge.Key.To, edge.Key.From))
            .Select(static edge => $"{edge.Key.From} → {edge.Key.To}: {edge.Value}")
            .Order(StringComparer.Ordinal)];
    }

    private static bool Reaches(ILookup<string, string> targets, string from, string to)
    {
        var seen = new HashSet<string> { from };
        var next = new Queue<string>(seen);
        while (next.TryDequeue(out string? current))
        {
            foreach (string target in targets[current].Where(seen.Add))
            {
                next.Enqueue(target);
            }
        }

        return seen.Contains(to);
    }
}
