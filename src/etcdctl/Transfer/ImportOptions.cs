namespace Netcd.Etcdctl.Transfer;

/// <summary>The flags of <c>import</c>.</summary>
/// <param name="Prefix">Selects keys of the input, or is null to take all.</param>
/// <param name="DestinationPrefix">Replaces the prefix of the keys, or is null.</param>
/// <param name="Overwrites">Whether different values are replaced.</param>
/// <param name="Prunes">Whether other keys under the prefix are deleted.</param>
/// <param name="IncludesExpired">Whether locks and keys whose lease is gone are imported too.</param>
internal sealed record ImportOptions(
    byte[]? Prefix, byte[]? DestinationPrefix, bool Overwrites, bool Prunes, bool IncludesExpired)
{
    /// <summary>Whether pruning skips the checks for slips, and deletes leased keys.</summary>
    public bool IsForced { get; init; }

    /// <summary>The one key to take from the input, or null.</summary>
    public byte[]? OnlyKey { get; init; }

    /// <summary>The revision to which the named keys return, or 0 if the import has an input.</summary>
    public long UndoRevision { get; init; }

    /// <summary>The prefix in the cluster that the user has stated, which is empty if there is none.</summary>
    public byte[] Target => DestinationPrefix ?? Prefix ?? [];
}
