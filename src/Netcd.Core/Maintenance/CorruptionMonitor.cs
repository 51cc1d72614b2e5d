using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Maintenance;

/// <summary>Runs the leader's corruption checks at their intervals, one at a time. Thread-safe.</summary>
internal sealed class CorruptionMonitor : IDisposable
{
    private readonly CorruptionChecker _checker;
    private readonly RaftLoop _raft;
    private readonly ILog _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<ITimer> _timers = [];
    private int _running;

    public CorruptionMonitor(MemberOptions options, CorruptionChecker checker, RaftLoop raft, TimeProvider clock, ILog log)
    {
        _checker = checker;
        _raft = raft;
        _log = log;
        if (options.CorruptCheckInterval > TimeSpan.Zero)
        {
            log.Info("enabled corruption checking", [("interval", options.CorruptCheckInterval)]);
            Schedule(_checker.CheckNowAsync, options.CorruptCheckInterval, clock);
        }

        if (options.CompactHashCheck)
        {
            log.Info("enabled compaction hash checking", [("interval", options.CompactHashCheckInterval)]);
            Schedule(_checker.CheckCompactionsAsync, options.CompactHashCheckInterval, clock);
        }
    }

    public void Dispose()
    {
        _timers.ForEach(static timer => timer.Dispose());
        _stop.Cancel();
    }

    private void Schedule(Func<CancellationToken, Task> check, TimeSpan interval, TimeProvider clock) =>
        _timers.Add(clock.CreateTimer(_ => Begin(check), null, interval, interval));

    private void Begin(Func<CancellationToken, Task> check)
    {
        if (_raft.View.IsLeader && Interlocked.Exchange(ref _running, 1) == 0)
        {
            _ = RunAsync(check);
        }
    }

    private async Task RunAsync(Func<CancellationToken, Task> check)
    {
        try
        {
            await check(_stop.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            _log.Debug("corruption check canceled because the member is stopping");
        }
        catch (Storage.InvalidDatabaseException e)
        {
            _log.Warn("skipped the corruption check because the database is damaged", [("error", e.Message)]);
        }
        catch (Exception e)
        {
            BackgroundTasks.Report(e, _log, "corruption check");
        }
        finally
        {
            Volatile.Write(ref _running, 0);
        }
    }
}
