using Netcd.Server.Standby;

namespace Netcd.Server.Hosting;

/// <summary>Settings of etcd 0.x that later versions do not have.</summary>
public sealed record ClassicOptions
{
    /// <summary>The peer addresses (<c>host:port</c>) of a cluster to join at the first start, if any.</summary>
    public IReadOnlyList<string> Peers { get; init; } = [];

    /// <summary>How many times to try the list of peers.</summary>
    public int JoinAttempts { get; init; } = 3;

    /// <summary>The delay between attempts to join.</summary>
    public TimeSpan JoinInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether to move the member's data aside at startup.</summary>
    public bool DropData { get; init; }

    /// <summary>
    /// Whether the server behaves like etcd 0.x. The peer port then serves the admin endpoints, and a server that joins
    /// a full cluster becomes a standby.
    /// </summary>
    public bool IsUsed { get; init; }

    /// <summary>Whether to serve <c>/debug/metrics</c> and the speed test (<c>-trace=*</c>).</summary>
    public bool IsTraced { get; init; }

    /// <summary>The <c>host:port</c> of a Graphite server to send timers and gauges to, or an empty string.</summary>
    public string GraphiteHost { get; init; } = "";

    /// <summary>How long a client connection may be idle (<c>-http-read-timeout</c>).</summary>
    public TimeSpan IdleTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>The time limit for responding to an HTTP/1.1 request (<c>-http-write-timeout</c>).</summary>
    public TimeSpan AnswerTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>
    /// The number of past events that v1 and v2 watches can request, up to 1,000,000 (<c>-max-result-buffer</c>). Null
    /// means 1,000.
    /// </summary>
    public int? Events { get; init; }

    /// <summary>
    /// The file to write a CPU profile to when the process exits (<c>-cpuprofile</c>), or an empty string.
    /// </summary>
    public string CpuProfile { get; init; } = "";

    /// <summary>The desired cluster size, or null to leave it unspecified.</summary>
    public SizeConfig? Size { get; init; }

    /// <inheritdoc/>
    public bool Equals(ClassicOptions? other) =>
        other is not null && Peers.SequenceEqual(other.Peers) && JoinAttempts == other.JoinAttempts && JoinInterval == other.JoinInterval && DropData == other.DropData
        && IsUsed == other.IsUsed && Size == other.Size && IsTraced == other.IsTraced && GraphiteHost == other.GraphiteHost
        && IdleTimeout == other.IdleTimeout && AnswerTimeout == other.AnswerTimeout && Events == other.Events && CpuProfile == other.CpuProfile;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Peers.Count, JoinAttempts, JoinInterval, DropData, IsUsed, Size, GraphiteHost);
}
