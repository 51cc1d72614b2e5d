using Netcd.Core.State.Backend;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Apply;

/// <summary>The limit on the size of the backend. Thread-safe.</summary>
internal sealed class SpaceQuota
{
    private const long DefaultBytes = 2L << 30;

    private readonly BackendStore _backend;

    /// <summary>Creates the quota and logs its limit.</summary>
    /// <param name="backend">The backend whose size is limited.</param>
    /// <param name="configuredBytes">
    /// The value of <c>--quota-backend-bytes</c>. 0 means 2 GiB, and a negative value means no limit.
    /// </param>
    /// <param name="log">The log.</param>
    public SpaceQuota(BackendStore backend, long configuredBytes, ILog log)
    {
        _backend = backend;
        LimitBytes = configuredBytes == 0 ? DefaultBytes : configuredBytes;
        if (LimitBytes < 0)
        {
            log.Info("disabled backend quota", [("quota-size-bytes", configuredBytes)]);
        }
        else
        {
            log.Info(configuredBytes == 0 ? "enabled backend quota with default value" : "enabled backend quota", [("quota-size-bytes", LimitBytes)]);
        }
    }

    /// <summary>The maximum size in bytes, or a negative value if there is no limit.</summary>
    public long LimitBytes { get; }

    /// <summary>Returns whether a request with the given cost in bytes fits within the quota.</summary>
    public bool HasRoomFor(long cost) => cost == 0 || LimitBytes < 0 || _backend.Size + cost < LimitBytes;
}
