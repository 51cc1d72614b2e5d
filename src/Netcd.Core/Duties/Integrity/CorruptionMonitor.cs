using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Runs the leader's corruption checks at their intervals, one at a time. Thread-safe.</summary>
internal sealed class CorruptionMonitor(RaftLoop raft, MemberTasks tasks, TimeProvider clock, ILog log)
{
    public void Start(MemberOptions options, CorruptionChecker checker)
    {
        if (options.CorruptCheckInterval > TimeSpan.Zero)
        {
            log.Info("enabled corruption checking", [("interval", options.CorruptCheckInterval)]);
            Schedule(options.CorruptCheckInterval, checker.CheckNowAsync);
        }

        if (options.CompactHashCheck)
        {
            log.Info("enabled compaction hash checking", [("interval", options.CompactHashCheckInterval)]);
            Schedule(options.CompactHashCheckInterval, checker.CheckCompactionsAsync);
        }
    }

    private void Schedule(TimeSpan interval, Func<CancellationToken, Task> check) =>
        tasks.Every("corruption check", interval, clock, stopping => RunAsync(check, stopping));

    private async Task RunAsync(Func<CancellationToken, Task> check, CancellationToken stopping)
    {
        try
        {
            await (raft.View.IsLeader ? check(stopping) : Task.CompletedTask);
        }
        catch (Storage.InvalidDatabaseException e)
        {
            log.Warn("skipped the corruption check because the database is damaged", [("error", e.Message)]);
        }
    }
}
