namespace Netcd.Core.Bootstrap;

/// <summary>What is known about data that was set aside. The names are labels of a metric.</summary>
internal enum SetAsideState
{
    /// <summary>A repair has replaced it because it was damaged.</summary>
    Damaged,

    /// <summary>It is the database with which this member differed from others.</summary>
    Divergent,

    /// <summary>It is a former member's data directory, and may have writes that the current member lacks.</summary>
    Unverified,

    /// <summary>It is a former member's data directory, and the current member has all of its writes.</summary>
    Redundant,
}
