namespace Netcd.Core.Bootstrap;

/// <summary>What a member must still do in a takeover. The names are stored.</summary>
internal enum TakeoverStage
{
    /// <summary>Nothing but to ignore the lost members.</summary>
    Fenced,

    /// <summary>Its log has won, so the next start commits that log and removes the lost members.</summary>
    Won,

    /// <summary>As <see cref="Won"/>, but acknowledged writes may be missing, so revisions must be skipped.</summary>
    WonWithLoss,

    /// <summary>It applies its log in isolation and takes a snapshot, so that no member can replay that log.</summary>
    Snapshotting,

    /// <summary>The next start raises the revision in the database.</summary>
    Skipping,

    /// <summary>
    /// As <see cref="Fenced"/>, but more members were given up during an unfinished takeover. One of those may have won
    /// it, so this fence is never lifted.
    /// </summary>
    Extended,
}
