using System.Runtime.ExceptionServices;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;

namespace Netcd.Core.State.Backend;

/// <summary>
/// The backend loop. Each turn runs a commit if one is due, a slice of a job, and the waiting requests. Its members are
/// thread-safe unless they say otherwise.
/// </summary>
internal sealed class BackendLoop
{
    private readonly TimeProvider _clock;
    private readonly DatabaseFile _file;
    private readonly BufferedState _buffered;
    private readonly Committer _committer;
    private readonly ILoop _loop;
    private readonly ITimer _jobTimer;
    private readonly BackendRequests _requests = new();
    private readonly BackendJobs _jobs = new();
    private ExceptionDispatchInfo? _commitFailure;

    public BackendLoop(
        IWorld world,
        BackendOptions options,
        DatabaseFile file,
        BufferedState buffered,
        Committer committer,
        BackendHooks hooks)
    {
        (_clock, _file, _buffered, _committer, Pace) = (world.Clock, file, buffered, committer, hooks.Pace);
        _loop = world.CreateLoop("backend", Turn, hooks.OnFault, LoopWaits.Long);
        Trigger = new CommitTrigger(world, options, _loop);
        _jobTimer = _clock.CreateTimer(_ => OnJobDue(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Decides when the loop commits.</summary>
    public CommitTrigger Trigger { get; }

    /// <inheritdoc cref="BackendHooks.Pace"/>
    public MaintenancePace? Pace { get; }

    /// <inheritdoc cref="BackendRequests.IsClosed"/>
    public bool IsClosed => _requests.IsClosed;

    /// <inheritdoc cref="BackendStore.ForceCommitAsync"/>
    public Task CommitAsync()
    {
        Task committed = _requests.AddCommit();
        Trigger.RequestNow();
        return committed;
    }

    /// <inheritdoc cref="BackendRequests.Add"/>
    public void AddRequest(IBackendRequest request)
    {
        _requests.Add(request);
        _loop.Wake();
    }

    /// <summary>Queues a job. If <paramref name="isFirst"/> is set, the other jobs pause until it is done.</summary>
    public void AddJob(IBackendJob job, bool isFirst)
    {
        _jobs.Add(job, isFirst);
        _loop.Wake();
    }

    /// <summary>
    /// Abandons all jobs, including those that only wait for their last commit. Requires
    /// <see cref="DatabaseFile.WriteLock"/>.
    /// </summary>
    public void AbandonJobs(Exception reason)
    {
        _jobs.Abandon(reason);
        _committer.JobWrites.Abandon(reason);
    }

    /// <summary>Commits, and completes the callers that wait for it. Requires the write lock.</summary>
    public void CommitPending()
    {
        Trigger.Reset();
        List<TaskCompletionSource> waiters = _requests.TakeCommits();
        try
        {
            if (_committer.Commit(Pace) is { } records)
            {
                _jobs.OnCommitted(records);
                if (_committer.NeedsAnotherCommit)
                {
                    Trigger.RequestSoon();
                }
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

    /// <summary>
    /// Stops the loop, commits, runs <paramref name="lastJob"/> to its end unless it is null, and closes the file.
    /// </summary>
    public void Stop(IBackendJob? lastJob)
    {
        _loop.Stop();
        Trigger.Dispose();
        _jobTimer.Dispose();
        lock (_file.WriteLock)
        {
            if (IsClosed)
            {
                return;
            }

            _requests.Close();
            try
            {
                if (!_buffered.IsPoisoned)
                {
                    CommitPending();
                    _jobs.Finish(lastJob);
                }
            }
            finally
            {
                FailWaiting(new ObjectDisposedException(nameof(BackendStore), "the backend was stopped"));
                _buffered.Snapshot.Release();
                _file.Dispose();
            }
        }
    }

    private void Turn()
    {
        lock (_file.WriteLock)
        {
            if (IsClosed)
            {
                return;
            }

            try
            {
                if (Trigger.IsDue)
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
        long start = _clock.GetTimestamp();
        TimeSpan? pause = _jobs.RunSlice();
        if (pause == TimeSpan.Zero && Pace is { } pace)
        {
            pause = pace.PauseAfter(_clock.GetElapsedTime(start));
        }

        // A job may fail on damage, but a commit inside it may not, because the next one would drop the frozen writes.
        _commitFailure?.Throw();
        if (_committer.JobWrites.IsFull)
        {
            Trigger.RequestNow();
        }
        else if (!_committer.JobWrites.IsEmpty)
        {
            Trigger.RequestSoon();
        }

        if (pause == TimeSpan.Zero)
        {
            OnJobDue();
        }
        else if (pause is { } next)
        {
            _jobTimer.Change(next, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnJobDue()
    {
        _jobs.SetDue();
        _loop.Wake();
    }

    private void FailWaiting(Exception fault)
    {
        AbandonJobs(fault);
        _requests.Fail(fault);
    }
}
