namespace Netcd.Bench.Interfaces;

/// <summary>A kind of cluster, and the uses that share one such cluster in this order.</summary>
internal sealed record Setup(IReadOnlyList<Use> Uses)
{
    /// <summary>The number of keys is the size of the run divided by this number.</summary>
    public int KeyDivisor { get; init; } = 1;

    /// <summary>Whether it has three members with mutual TLS, instead of one member without TLS.</summary>
    public bool IsLikeKubeadm { get; init; }

    /// <summary>Whether the comparison is with etcd 3.4, the last version with the v2 API.</summary>
    public bool IsV2 { get; init; }

    /// <summary>Whether tokens are JWTs.</summary>
    public bool UsesJwt { get; init; }

    /// <summary>The proxy that the calls go through, whose cost then counts instead of the members'.</summary>
    public string? Proxy { get; init; }

    /// <summary>Runs after the keys were written, and before the first use.</summary>
    public Func<Stage, Task>? PrepareAsync { get; init; }
}
