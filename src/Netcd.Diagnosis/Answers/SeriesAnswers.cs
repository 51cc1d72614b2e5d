using System.Text.Json;

namespace Netcd.Diagnosis.Answers;

/// <summary>The last hour, for small charts.</summary>
/// <param name="Every">Usual time between two points in milliseconds.</param>
/// <param name="Points">The oldest first; there are none from times when nobody looked.</param>
internal sealed record SeriesAnswer(int Every, IReadOnlyList<SeriesPoint> Points) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("every", Every).Put("points", Points);
}

/// <summary>One moment.</summary>
/// <param name="At">Unix milliseconds.</param>
/// <param name="PutsPerSecond">Keys written in the cluster.</param>
/// <param name="ReadsPerSecond">Range requests answered by all members that tell.</param>
/// <param name="DbSize">Size of the largest database file in bytes.</param>
/// <param name="RoundTripMs">Longest time until a member answered.</param>
internal sealed record SeriesPoint(long At, double? PutsPerSecond, double? ReadsPerSecond, long? DbSize, double? RoundTripMs) : IAnswer
{
    /// <summary>The reads of the member that serves the console, or null if no member does.</summary>
    public double? MemberReadsPerSecond { get; init; }

    /// <summary>The 99th percentile of key-value requests at that member, or else at the slowest one.</summary>
    public double? LatencyMs { get; init; }

    /// <summary>The failed key-value requests at that member, or else at all members.</summary>
    public double? ErrorsPerSecond { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("at", At)
        .Put("putsPerSecond", PutsPerSecond)
        .Put("readsPerSecond", ReadsPerSecond)
        .Put("memberReadsPerSecond", MemberReadsPerSecond)
        .Put("latencyMs", LatencyMs)
        .Put("errorsPerSecond", ErrorsPerSecond)
        .Put("dbSize", DbSize)
        .Put("roundTripMs", RoundTripMs);
}
