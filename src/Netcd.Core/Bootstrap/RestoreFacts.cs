namespace Netcd.Core.Bootstrap;

/// <summary>What is known about the old data from which a cluster continues.</summary>
internal sealed record RestoreFacts
{
    /// <summary>The revision of the data.</summary>
    public long Revision { get; init; }

    /// <summary>The highest revision that the old cluster or an earlier restore is known to have used, or 0.</summary>
    public long UsedRevision { get; init; }

    /// <summary>The revision to which an earlier restore has raised this history, or 0.</summary>
    public long RaisedTo { get; init; }

    /// <summary>Whether data from a cluster of several members becomes a single member at the default URL.</summary>
    public bool LosesPeers { get; init; }
}
