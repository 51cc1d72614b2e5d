namespace Netcd.Simulation.Faults;

/// <summary>A fault that leaves a healthy majority, so that the cluster must keep serving.</summary>
internal enum MinorityFault
{
    /// <summary>The process is killed.</summary>
    Crash,

    /// <summary>The process is stopped.</summary>
    Pause,

    /// <summary>The member can neither send nor receive.</summary>
    Isolate,

    /// <summary>The member receives but cannot send.</summary>
    Mute,

    /// <summary>The member sends but cannot receive.</summary>
    Deafen,

    /// <summary>No sync of the member's disk finishes.</summary>
    HungDisk,

    /// <summary>Entries wait about 500 ms for the member's disk.</summary>
    SlowDisk,

    /// <summary>Entries wait about 300 ms for every disk.</summary>
    AllDisksSlow,

    /// <summary>The link between the leader and a follower is cut in both directions.</summary>
    BrokenLink,

    /// <summary>Only messages from the leader to one follower are lost.</summary>
    BrokenLinkFromLeader,

    /// <summary>Only messages from one follower to the leader are lost.</summary>
    BrokenLinkToLeader,

    /// <summary>A firewall keeps refusing one follower's connections to a leader that is alive.</summary>
    FalseRefusals,
}
