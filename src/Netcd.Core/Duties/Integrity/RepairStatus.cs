using Netcd.Core.Bootstrap;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Reports what a repair waits for, in the log, the metrics and the health checks. One writer.</summary>
internal sealed class RepairStatus(IntegrityMetrics metrics, TimeProvider clock, ILog log)
{
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(10);

    private volatile RepairObstacle? _obstacle;
    private long? _loggedAt;

    /// <summary>What the member waits for, and what the operator can do. Thread-safe.</summary>
    public string WaitingFor => _obstacle?.Text ?? "the leader's database, which needs no action";

    /// <summary>Publishes the current obstacle, and logs it with a message at intervals.</summary>
    public void Report(RepairObstacle? obstacle, string message, string cause)
    {
        bool hasRunOutOfRoom = obstacle?.MissingBytes > 0 && !(_obstacle?.MissingBytes > 0);
        _obstacle = obstacle;
        metrics.LacksSource.Set(obstacle is { MissingBytes: 0 } ? 1 : 0);
        metrics.MissingBytes.Set(obstacle?.MissingBytes ?? 0);
        if (hasRunOutOfRoom || _loggedAt is not { } at || clock.GetElapsedTime(at) >= ReminderInterval)
        {
            _loggedAt = clock.GetTimestamp();
            log.Warn(message, [("cause", cause), ("waiting-for", WaitingFor)]);
        }
    }
}
