using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Session;

/// <summary>A member at a moment, as <c>top</c> shows it.</summary>
/// <param name="Endpoint">Where it was asked.</param>
internal sealed record MemberLoad(string Endpoint)
{
    /// <summary>Its name; empty: nobody has told it yet.</summary>
    public string Name { get; init; } = "";

    /// <summary>What it told of itself; null: it did not answer.</summary>
    public StatusResponse? Status { get; init; }

    /// <summary>Why it did not respond or has no rates, or empty.</summary>
    public string Problem { get; init; } = "no response yet";

    /// <summary>Range requests per second; null: not known.</summary>
    public double? Reads { get; init; }

    /// <summary>Puts, deletes, transactions and lease grants per second, or null if unknown.</summary>
    public double? Writes { get; init; }

    /// <summary>All requests per second; null: not known.</summary>
    public double? Requests { get; init; }

    /// <summary>Its <c>--leader-priority</c>, or null if it does not report one.</summary>
    public long? LeaderPriority { get; init; }

    /// <summary>Its release of netcd, an empty string for etcd, or null if that is not known.</summary>
    public string? Release { get; init; }

    /// <summary>Leader, follower, learner, a member without a leader, or one that does not answer.</summary>
    public string Role =>
        Status is not { } status ? "unknown"
        : status.Leader == status.Header.MemberId ? "leader"
        : status.IsLearner ? "learner"
        : status.Leader == 0 ? "no leader"
        : "follower";

    /// <summary>What is wrong with it.</summary>
    public IReadOnlyList<string> Errors =>
        [.. Status?.Errors ?? [], .. Problem.Length > 0 ? (string[])[Problem] : []];

    /// <summary>Entries of the log that it has not applied yet.</summary>
    public ulong Lag => Status is { } status ? status.RaftIndex - Math.Min(status.RaftAppliedIndex, status.RaftIndex) : 0;

    /// <summary>
    /// Marks each row whose response came from the member of an earlier row. Members that advertise the same address,
    /// such as 0.0.0.0, would otherwise all appear to be up.
    /// </summary>
    public static MemberLoad[] WithoutRepeats(IEnumerable<MemberLoad> rows)
    {
        var seen = new HashSet<(ulong Member, string Endpoint)>();
        return
        [
            .. rows.Select(row => row.Status is null || seen.Add((row.Status.Header.MemberId, row.Endpoint))
                ? row
                : new MemberLoad(row.Endpoint) { Problem = $"another member advertises the address of {row.Name}" }),
        ];
    }
}
