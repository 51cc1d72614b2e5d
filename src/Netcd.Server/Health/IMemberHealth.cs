using Netcd.Core.State.Alarms;

namespace Netcd.Server.Health;

/// <summary>What the health endpoints ask a member. Thread-safe.</summary>
internal interface IMemberHealth
{
    /// <summary>Whether the member is not there yet: nothing can be read, and a restart would only begin anew.</summary>
    bool IsStarting { get; }

    /// <summary>Whether the member knows a leader.</summary>
    bool HasLeader { get; }

    /// <summary>A sentence that says how the member's disk has stalled, or null while it responds.</summary>
    string? DiskStall { get; }

    /// <summary>A sentence that says that the member's database is damaged, or null if no damage is known.</summary>
    string? Damage { get; }

    /// <summary>A sentence that says that a majority disagrees with the member's keys, or null.</summary>
    string? Divergence { get; }

    /// <summary>Whether the member is a learner.</summary>
    bool IsLearner { get; }

    /// <summary>Alarms of all members that are active.</summary>
    IReadOnlyList<AlarmRecord> Alarms { get; }

    /// <summary>Waits, for an election timeout at most, if the leader has just been lost.</summary>
    ValueTask WaitForElectionAsync();

    /// <summary>Reads as a client would, with all rights.</summary>
    /// <param name="isSerializable">From local data; otherwise through the leader.</param>
    /// <returns>The error text of the read; null when it worked.</returns>
    ValueTask<string?> ReadAsync(bool isSerializable);
}
