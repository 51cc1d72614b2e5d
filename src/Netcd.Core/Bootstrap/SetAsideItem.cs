namespace Netcd.Core.Bootstrap;

/// <summary>A file or directory that a member has set aside.</summary>
/// <param name="Path">Where it is.</param>
/// <param name="Bytes">The total length of its files.</param>
/// <param name="State">Why it is kept.</param>
internal sealed record SetAsideItem(string Path, long Bytes, SetAsideState State)
{
    /// <summary>The file with the keys that only this database had, or null if they are not known.</summary>
    public string? Writes { get; init; }
}
