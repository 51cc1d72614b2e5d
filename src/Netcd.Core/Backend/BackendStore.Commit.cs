using System.Runtime.ExceptionServices;
using Netcd.Core.Scheduling;
using Netcd.Core.World;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Failpoints;

namespace Netcd.Core.Backend;

/// <summary>The backend loop, which schedules and performs commits.</summary>
public sealed partial class BackendStore
{
    private ExceptionDispatchInfo? _commitFailure;

    private bool _commitDue;
    private bool _timerArmed;
    private JobWrites _jobWrites = new();
    private long _commitStartedAt = long.MinValue;

    /// <summary>Runs before each commit, and blocks until the WAL holds everything that was applied.</summary>
    internal Action? BeforeCommit { get; set; }

    /// <summary>Slows jobs and the readers of images down while requests wait, unless it is null.</summary>
    internal MaintenancePace? Pace { get; set; }

    /// <summary>How long the current commit has taken, or zero if there is none. Thread-safe.</summary>
    internal TimeSpan CommitTime => Volatile.Read(ref _commitStartedAt) is not long.MinValue and var startedAt
        ? _world.Clock.GetElapsedTime(startedAt)
        : TimeSpan.Zero;

    /// <summary>
    /// Completes when all earlier writes are durable. The task fails if the disk fails or the backend stops.
    /// </summary>
    public Task ForceCommitAsync()
    {
        Task committed = _requests.AddCommit();
        RequestCommit();
        return committed;
    }

    /// <summary>
    /// The writes of the backend loop's jobs, which go into the next commit together. Backend loop only.
    /// </summary>
    internal JobWrites JobWrites => _jobWrites;

    internal void RequestCommit()
    {
        Volatile.Write(ref _commitDue, true);
        _loop.Wake();
    }

    /// <summary>Commits all pending writes together with a <see cref="Stamp"/>. Backend loop only.</summary>
    internal void CommitStamp(ulong stamp)
    {
        _database.Stamp = stamp;
        CommitPending();
    }

    /// <inheritdoc cref="BackendJobs.Add"/>
    internal void AddJob(IBackendJob job, bool isFirst = false)
    {
        _jobs.Add(job, isFirst);
        _loop.Wake();
    }

    private void ScheduleCommit(int operations, long bytes)
    {
        if (operations == 0)
        {
            return;
        }

        if (operations >= _options.BatchLimit || bytes >= _options.CommitBytes)
        {
            if (!Volatile.Read(ref _commitDue))
            {
                RequestCommit();
            }
        }
        else
        {
            ArmCommitTimer();
        }
    }

    private void ArmCommitTimer()
    {
        if (!Interlocked.Exchange(ref _timerArmed, true))
        {
            _commitTimer.Change(_options.BatchInterval, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnCommitTimer()
    {
        if (_world.Buggify(BuggifyPoint.CommitLate))
        {
            _commitTimer.Change(20 * _options.BatchInterval, Timeout.InfiniteTimeSpan);
        }
        else
        {
            RequestCommit();
        }
    }

    private void OnJobTimer()
    {
        _jobs.SetDue();
        _loop.Wake();
    }

    private void Turn()
    {
        lock (_disk)
        {
            if (IsClosed)
            {
                return;
            }

            try
            {
                if (Volatile.Read(ref _commitDue))
                {
                    CommitPending();
                }

                RunJobs();
                while (_requests.TryTake(out IBackendRequest? request))
                {
                    CommitPending();
                    request.Run();
                }
            }
            catch (Exception fault)
            {
                _buffered.Poison();
                FailWaiting(fault);
                throw;
            }
        }
    }

    private void RunJobs()
    {
        long start = _world.Clock.GetTimestamp();
        TimeSpan? pause = _jobs.RunSlice();
        if (pause == TimeSpan.Zero && Pace is { } pace)
        {
            pause = pace.PauseAfter(_world.Clock.GetElapsedTime(start));
        }

        // A job may fail on damage, but a commit inside it may not, because the next one would drop the frozen writes.
        _commitFailure?.Throw();
        if (_jobWrites.IsFull)
        {
            RequestCommit();
        }
        else if (!_jobWrites.IsEmpty)
        {
            ArmCommitTimer();
        }

        if (pause == TimeSpan.Zero)
        {
            OnJobTimer();
        }
        else if (pause is { } next)
        {
            _jobTimer.Change(next, Timeout.InfiniteTimeSpan);
        }
    }

    private void CommitPending()
    {
        Volatile.Write(ref _commitDue, false);
        List<TaskCompletionSource> waiters = _requests.TakeCommits();
        try
        {
            // Clear the flag before the freeze, so that an entry that misses this commit arms the timer again.
            Volatile.Write(ref _timerArmed, false);
            bool isForced = !_jobWrites.IsEmpty || _space.WantsCommit || _database.Stamp != _database.StoredStamp;
            if (_buffered.Freeze(isForced, _durableIndex, out ulong index, out ulong term) is { } frozen)
            {
                BacklogCleared?.Invoke();
                Commit(frozen, index, term);
            }
        }
        catch (Exception fault)
        {
            _commitFailure = ExceptionDispatchInfo.Capture(fault);
            foreach (TaskCompletionSource waiter in waiters)
            {
                waiter.TrySetException(fault);
            }

            throw;
        }

        foreach (TaskCompletionSource waiter in waiters)
        {
            waiter.TrySetResult();
        }
    }

    private void Commit(WriteBuffer frozen, ulong index, ulong term)
    {
        BeforeCommit?.Invoke();
        long start = _world.Clock.GetTimestamp();
        Volatile.Write(ref _commitStartedAt, start);
        JobWrites jobWrites = _jobWrites;
        _jobWrites = new JobWrites();
        Failpoint.Reach("beforeStartDBTxn");
        using (WriteTransaction write = _database.BeginWrite())
        {
            Failpoint.Reach("afterStartDBTxn");
            _space.Take(write);
            CommitWriter.WriteRevisions(write, frozen, jobWrites, Pace is { IsOn: true } ? _options.CommitBytes : 0);
            CommitWriter.WriteSmallBuckets(write, frozen);
            Failpoint.Reach("commitBeforePreCommitHook");
            CommitWriter.WriteMeta(write, jobWrites, index, term);
            Failpoint.Reach("commitAfterPreCommitHook");
            Failpoint.Reach("beforeCommit");
            write.Commit();
            _metrics.ObserveParts(_database.LastCommit);
            Failpoint.Reach("afterCommit");
        }

        Failpoint.Reach("beforeWritebackBuf");
        PublishCommitted();
        Failpoint.Reach("afterWritebackBuf");
        Volatile.Write(ref _durableIndex, index);
        Volatile.Write(ref _commitStartedAt, long.MinValue);
        _metrics.Commit.Observe(_world.Clock.GetElapsedTime(start).TotalSeconds);
        jobWrites.Complete();
        _jobs.OnCommitted(frozen.Revisions);
        _space.OnCommitted(_database);
        if (_space.IsActive)
        {
            ArmCommitTimer();
        }
    }

    private void PublishCommitted()
    {
        _buffered.PublishCommitted(new CommittedPages(_database.BeginRead(), _metrics.OpenReads)).Release();
        Volatile.Write(ref _size, _database.Size);
        Volatile.Write(ref _sizeInUse, _database.SizeInUse);
    }

    private void FailWaiting(Exception fault)
    {
        _jobs.Abandon(fault);
        _requests.Fail(fault);
    }
}
