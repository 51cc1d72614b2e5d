namespace Netcd.Core.Bootstrap;

/// <summary>A file or directory that a member has set aside.</summary>
/// <param name="Path">Where it is.</param>
/// <param name="Bytes">The total length of its files.</param>
/// <param name="IsDamaged">Whether a repair set it aside. Otherwise, it is a former member's data directory.</param>
/// <param name="IsRedundant">Whether a comparison has shown that the current member has all of its writes.</param>
internal sealed record SetAsideItem(string Path, long Bytes, bool IsDamaged, bool IsRedundant);
