namespace Netcd.Simulation.Workloads;

/// <summary>What its owner knows of a lease that nobody but the clock ends.</summary>
internal sealed class LeaseRecord
{
    /// <summary>The lease.</summary>
    public required long Id { get; init; }

    /// <summary>Its only key.</summary>
    public required string Key { get; init; }

    /// <summary>Granted TTL.</summary>
    public required TimeSpan Ttl { get; init; }

    /// <summary>The lease lives at least until this simulated time: last renewal that reached a leader + TTL.</summary>
    public long LivesUntil { get; set; }

    /// <summary>Says until when the lease has to live, for a failure message.</summary>
    public string Promise => $"its TTL of {Ttl.TotalSeconds} s was granted or renewed until "
        + $"{TimeSpan.FromTicks(LivesUntil).TotalSeconds:F3}s";

    /// <summary>Whether the owner revoked it.</summary>
    public bool IsRevoked { get; set; }
}
