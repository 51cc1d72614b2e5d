namespace Netcd.Simulation.Network;

/// <summary>How the members of a distant cluster are placed.</summary>
internal enum GeographyShape
{
    /// <summary>All members are equally far apart.</summary>
    Equal,

    /// <summary>A majority is in one site, and the other members are in a distant one.</summary>
    TwoSites,

    /// <summary>The links have different delays, and one direction of each is slower than the other.</summary>
    Unequal,
}
