namespace Netcd.WebConsole.Cluster;

/// <summary>What only a member of netcd knows and no call of etcd tells. Thread-safe.</summary>
internal interface IMemberInsight
{
    /// <summary>Requests to this member that took long, the newest first.</summary>
    IReadOnlyList<SlowCall> SlowCalls { get; }

    /// <summary>Who makes requests to this member, the busiest first.</summary>
    IReadOnlyList<ClientLoad> Clients { get; }

    /// <summary>Whether the cluster asks for users. Known also while no calls are answered.</summary>
    bool AsksForUsers { get; }

    /// <summary>Number of watches at this member that see a key.</summary>
    int WatchersOf(ReadOnlySpan<byte> key);

    /// <summary>About when a revision was made; null: before this member started, or never.</summary>
    DateTimeOffset? TimeOf(long revision);
}

/// <summary>A request that took long.</summary>
/// <param name="At">When it ended.</param>
/// <param name="What">Name of the call, for example <c>Put</c>.</param>
/// <param name="Key">The first key that it names; null: none.</param>
/// <param name="Duration">How long it took.</param>
/// <param name="Client">Address of who asked.</param>
/// <param name="Stages">Where the time went, as far as it is known.</param>
internal sealed record SlowCall(DateTimeOffset At, string What, byte[]? Key, TimeSpan Duration, string Client, IReadOnlyList<KeyValuePair<string, TimeSpan>> Stages);

/// <summary>What a client asks for at present.</summary>
/// <param name="Address">Its address without the port.</param>
/// <param name="User">Its etcd user; null: none.</param>
/// <param name="RequestsPerSecond">Calls that end, and messages of streams.</param>
/// <param name="BytesPerSecond">Sent to it and received from it.</param>
internal sealed record ClientLoad(string Address, string? User, double RequestsPerSecond, double BytesPerSecond);
