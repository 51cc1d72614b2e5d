namespace Netcd.Restoring.Kubernetes;

/// <summary>An object as kubectl spells it, such as <c>deploy/web</c> or <c>carts.v1.example.com/first</c>.</summary>
/// <param name="Kind">The kind, the plural or a short name, in lowercase, with an optional version and group.</param>
/// <param name="Name">The name of the object.</param>
internal sealed record ObjectName(string Kind, string Name)
{
    /// <summary>The built-in resource of that kind, or null.</summary>
    public BuiltInResource? BuiltIn => BuiltInResource.All.FirstOrDefault(it => IsCalled(it.Names, it.Group));

    /// <summary>Returns the name, or null if the text does not have the form <c>KIND/NAME</c>.</summary>
    public static ObjectName? Parse(string text) =>
        text.Split('/') is [[_, ..] kind, [_, ..] name] ? new(kind.ToLowerInvariant(), name) : null;

    /// <summary>Returns how kubectl spells an object.</summary>
    public static ObjectName Of(ObjectPath path) =>
        new(BuiltInResource.In(path.Resource)?.Names[0] ?? path.Definition ?? path.Resource, path.Name);

    /// <summary>Returns whether the kind is one of the names of a resource in an API group.</summary>
    public bool IsCalled(IEnumerable<string> names, string group)
    {
        string[] parts = Kind.Split('.', 2);
        string suffix = parts.ElementAtOrDefault(1) ?? "";
        string[] unversioned = suffix.Split('.', 2);
        return names.Contains(parts[0], StringComparer.OrdinalIgnoreCase)
            && ($"{group}.".StartsWith($"{suffix}.", StringComparison.Ordinal) || suffix.Length == 0
                || (suffix is ['v', >= '0' and <= '9', ..] && (unversioned.ElementAtOrDefault(1) ?? "") == group));
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Kind}/{Name}";
}
