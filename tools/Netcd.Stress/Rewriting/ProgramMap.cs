namespace Netcd.Stress.Rewriting;

/// <summary>Explains the numbers that rewritten code passes to the probes. Each is an index into one list.</summary>
internal sealed class ProgramMap
{
    /// <summary>The source files with pause sites, from the repository's root. The first entry means no file.</summary>
    public List<string> Files { get; init; } = [""];

    /// <summary>The places at which threads can pause.</summary>
    public List<Site> Pauses { get; init; } = [];

    /// <summary>The places that read or change a collection.</summary>
    public List<Site> Touches { get; init; } = [];

    /// <summary>The fields that hold a collection that is not thread-safe.</summary>
    public List<CollectionField> Fields { get; init; } = [];
}

/// <summary>A place in the source code. The type is the outermost one.</summary>
internal sealed record Site(string Type, string File, int Line, string Operation)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Operation} at {File}:{Line}";
}

/// <summary>A field or an automatic property, with the full name of its type.</summary>
internal sealed record CollectionField(string Name)
{
    /// <summary>Whether the field is read-only, and all code uses it inside a <c>lock</c> statement.</summary>
    public bool IsAlwaysLocked { get; set; }
}
