namespace Netcd.Simulation.Runs;

/// <summary>What the network of a profile with distant members is like.</summary>
internal enum DistanceKind
{
    /// <summary>The members are on one local network.</summary>
    None,

    /// <summary>The delays are steady.</summary>
    Steady,

    /// <summary>The delays grow, the links are narrow, or packets are lost.</summary>
    Congested,

    /// <summary>The network is steady or congested, and the leader is lost during the run.</summary>
    LosesLeader,
}
