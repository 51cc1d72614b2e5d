namespace Netcd.Core.Replication.Peers;

/// <summary>The answer to a <see cref="FingerprintQuestion"/>.</summary>
/// <param name="Point">The state, or null if the member has none that can be compared.</param>
/// <param name="IsSupported">False if the member runs etcd or a netcd release before 0.7.</param>
internal readonly record struct FingerprintAnswer(FingerprintPoint? Point, bool IsSupported = true)
{
    public static FingerprintAnswer Unsupported => new(null, IsSupported: false);

    /// <summary>Whether the member has agreed with a majority since its start. Release 0.7 never says so.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>The hash of each user and role, if they were asked for. They reveal no name.</summary>
    public ulong[]? AccessParts { get; init; }
}
