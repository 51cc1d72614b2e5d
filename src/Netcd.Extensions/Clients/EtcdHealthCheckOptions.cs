namespace Netcd.Extensions.Clients;

/// <summary>The options of the health check that <c>AddEtcdClient</c> registers.</summary>
public sealed class EtcdHealthCheckOptions
{
    /// <summary>
    /// How long the check may take before it fails. If it is null, only the client's request timeout applies.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not positive.</exception>
    public TimeSpan? Timeout
    {
        get;
        set => field = value <= TimeSpan.Zero
            ? throw new ArgumentOutOfRangeException(nameof(value), value, "The timeout must be positive, or null.")
            : value;
    }

    /// <summary>The tags by which health endpoints select the check. The default is <c>etcd</c>.</summary>
    public ISet<string> Tags { get; } = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "etcd" };
}
