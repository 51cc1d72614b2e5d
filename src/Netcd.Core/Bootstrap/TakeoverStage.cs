namespace Netcd.Core.Bootstrap;

/// <summary>What a member must still do in a takeover. The names are stored.</summary>
internal enum TakeoverStage
{
    /// <summary>Nothing but to ignore the lost members.</summary>
    Fenced,

    /// <summary>Its log has won, so the next start commits that log and removes the lost members.</summary>
    Won,

    /// <summary>As <see cref="Won"/>, but acknowledged writes may be missing, so the revision is raised.</summary>
    WonWithLoss,

    /// <summary>
    /// As <see cref="Fenced"/>, but more members were given up during an unfinished takeover. One of those may have won
    /// it, so this fence is never lifted.
    /// </summary>
    Extended,
}
