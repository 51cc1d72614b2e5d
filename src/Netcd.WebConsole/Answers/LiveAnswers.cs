using System.Text.Json;
using Netcd.Diagnosis.Answers;

namespace Netcd.WebConsole.Answers;

/// <summary>What happens at present.</summary>
/// <param name="Locks">Locks and elections.</param>
/// <param name="Leases">Leases.</param>
/// <param name="Slow">Slow requests, the newest first; null: not told to this user by this server.</param>
/// <param name="Clients">The busiest first; null: not told to this user by this server.</param>
/// <param name="Watchers">Number of watches; null: not told by this server.</param>
/// <param name="Largest">Beginnings of keys that take the most space.</param>
/// <param name="LargestIsSample">Whether sizes are estimated from some of the keys.</param>
internal sealed record LiveAnswer(
    IReadOnlyList<LockAnswer> Locks,
    LeasesAnswer Leases,
    IReadOnlyList<SlowAnswer>? Slow,
    IReadOnlyList<ClientAnswer>? Clients,
    long? Watchers,
    IReadOnlyList<LargestAnswer> Largest,
    bool LargestIsSample) : IAnswer
{
    /// <summary>Whether the cluster has no quorum, so that locks and leases are unknown.</summary>
    public bool IsLocal { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("locks", Locks)
        .Put("leases", Leases)
        .Put("slow", Slow)
        .Put("clients", Clients)
        .Put("watchers", Watchers)
        .Put("largest", Largest)
        .Put("largestIsSample", LargestIsSample)
        .Put("isLocal", IsLocal);
}

/// <summary>A lock or an election.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Key">Key of who holds it.</param>
/// <param name="Holder">What the holder wrote there; for locks of etcd's clients empty.</param>
/// <param name="Lease">Lease of the holder, hexadecimal.</param>
/// <param name="HeldMs">How long it has been held; null: not told by this server.</param>
/// <param name="Ttl">Seconds until others get it when the holder dies.</param>
/// <param name="Waiting">How many wait for it.</param>
internal sealed record LockAnswer(string Name, byte[] Key, string Holder, string Lease, long? HeldMs, long Ttl, long Waiting) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("name", Name).Put("key", Key).Put("holder", Holder).Put("lease", Lease).Put("heldMs", HeldMs).Put("ttl", Ttl).Put("waiting", Waiting);
}

/// <summary>The leases of a cluster.</summary>
/// <param name="Total">How many there are.</param>
/// <param name="Soonest">Those that expire first unless they are renewed.</param>
internal sealed record LeasesAnswer(long Total, IReadOnlyList<LeaseAnswer> Soonest) : IAnswer
{
    /// <summary>Whether every lease and every lock was examined.</summary>
    public bool IsComplete { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("total", Total).Put("soonest", Soonest).Put("isComplete", IsComplete);
}

/// <summary>A slow request.</summary>
/// <param name="At">When it ended, in Unix milliseconds.</param>
/// <param name="What">Name of the call.</param>
/// <param name="Key">First key that it names; null: none.</param>
/// <param name="DurationMs">How long it took.</param>
/// <param name="Stages">Where the time went, as far as it is known.</param>
/// <param name="Client">Address of who asked.</param>
internal sealed record SlowAnswer(long At, string What, byte[]? Key, double DurationMs, IReadOnlyList<StageAnswer> Stages, string? Client) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("at", At).Put("what", What).Put("key", Key).Put("durationMs", DurationMs).Put("stages", Stages).Put("client", Client);
}

/// <summary>A part of the time of a request.</summary>
/// <param name="Name">What was waited for.</param>
/// <param name="Ms">How long.</param>
internal sealed record StageAnswer(string Name, double Ms) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("name", Name).Put("ms", Ms);
}

/// <summary>Who makes requests.</summary>
/// <param name="Address">Without the port.</param>
/// <param name="User">The etcd user; null: none.</param>
/// <param name="RequestsPerSecond">Requests.</param>
/// <param name="BytesPerSecond">Both ways.</param>
internal sealed record ClientAnswer(string Address, string? User, double RequestsPerSecond, double BytesPerSecond) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("address", Address).Put("user", User).Put("requestsPerSecond", RequestsPerSecond).Put("bytesPerSecond", BytesPerSecond);
}

/// <summary>Keys that begin alike.</summary>
/// <param name="Prefix">Their beginning.</param>
/// <param name="Keys">How many there are.</param>
/// <param name="Bytes">Size of keys and values, without history.</param>
/// <param name="IsPrefix">Whether this is a folder and not a single key.</param>
internal sealed record LargestAnswer(byte[] Prefix, long Keys, long Bytes, bool IsPrefix) : IAnswer
{
    /// <summary>The size of the old revisions, or null if the server does not report it.</summary>
    public long? HistoryBytes { get; init; }

    /// <summary>The number of old revisions, or null if the server does not report it.</summary>
    public long? Revisions { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("prefix", Prefix).Put("keys", Keys).Put("bytes", Bytes).Put("isPrefix", IsPrefix)
            .Put("historyBytes", HistoryBytes).Put("revisions", Revisions);
}

/// <summary>The largest entries below a prefix.</summary>
/// <param name="Largest">The entries, the largest first.</param>
/// <param name="IsLocal">Whether they come from one member's local data.</param>
internal sealed record LargestListAnswer(IReadOnlyList<LargestAnswer> Largest, bool IsLocal) : IAnswer
{
    /// <summary>The keys with the most history.</summary>
    public IReadOnlyList<LargestAnswer> MostHistory { get; init; } = [];

    /// <summary>Whether the sizes come from a sample.</summary>
    public bool IsEstimate { get; init; } = true;

    /// <summary>The number of smaller entries that are known but not listed.</summary>
    public long Omitted { get; init; }

    /// <summary>The limits that concern the prefix.</summary>
    public IReadOnlyList<QuotaAnswer> Quotas { get; init; } = [];

    /// <summary>The users with the most leases.</summary>
    public IReadOnlyList<LeaseCountAnswer> Leases { get; init; } = [];

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("largest", Largest).Put("isLocal", IsLocal)
        .Put("mostHistory", MostHistory).Put("isEstimate", IsEstimate).Put("omitted", Omitted)
        .Put("quotas", Quotas).Put("leases", Leases);
}

/// <summary>A lease with its keys.</summary>
/// <param name="Lease">The lease.</param>
/// <param name="Keys">The keys that the user may read, in key order.</param>
/// <param name="IsComplete">Whether these are all such keys.</param>
internal sealed record LeaseKeysAnswer(LeaseAnswer Lease, IReadOnlyList<byte[]> Keys, bool IsComplete) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("lease", Lease)
        .Put("keys", [.. Keys.Select(Convert.ToBase64String)])
        .Put("isComplete", IsComplete);
}
