namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>The findings that can accompany any status of a member. Thread-safe.</summary>
internal interface IMemberConditions
{
    /// <summary>Whether damage has been found in the member's database.</summary>
    bool IsDamaged { get; }

    /// <summary>A sentence that says what has stalled, or null while the disk responds.</summary>
    string? DiskStall { get; }

    /// <summary>Whether a stalled disk keeps the member from following a cluster that makes progress.</summary>
    bool IsHeldUpByDisk { get; }

    /// <summary>Whether the member has been without a leader for longer than an election takes.</summary>
    bool IsCutOff { get; }

    /// <summary>The time since a member without a leader last heard from one, and zero for any other member.</summary>
    TimeSpan WithoutLeader { get; }

    /// <summary>Whether the member is a learner.</summary>
    bool IsLearner { get; }

    /// <summary>Whether the member has found different keys, and no majority that agrees.</summary>
    bool KnowsDispute { get; }

    /// <summary>Returns whether the keys of a member are known to differ from those of the majority.</summary>
    bool IsDivergent(ulong member);
}
