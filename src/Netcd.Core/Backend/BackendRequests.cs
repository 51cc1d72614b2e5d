using System.Collections.Concurrent;

namespace Netcd.Core.Backend;

/// <summary>Callers that wait for the backend loop: for a commit, or for work that follows one. Thread-safe.</summary>
internal sealed class BackendRequests
{
    private readonly Lock _gate = new();
    private readonly ConcurrentQueue<IBackendRequest> _requests = new();
    private List<TaskCompletionSource> _commits = [];
    private bool _isClosed;

    /// <summary>Whether the backend was stopped: requests fail at once.</summary>
    public bool IsClosed => Volatile.Read(ref _isClosed);

    /// <summary>Waits for the next commit.</summary>
    public Task AddCommit()
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_isClosed)
            {
                waiter.SetException(new ObjectDisposedException(nameof(BackendStore)));
            }
            else
            {
                _commits.Add(waiter);
            }
        }

        return waiter.Task;
    }

    /// <summary>Queues work that the backend loop does after a commit.</summary>
    public void Add(IBackendRequest request)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                request.Fail(new ObjectDisposedException(nameof(BackendStore)));
            }
            else
            {
                _requests.Enqueue(request);
            }
        }
    }

    /// <summary>Takes those who wait for a commit that begins now.</summary>
    public List<TaskCompletionSource> TakeCommits()
    {
        lock (_gate)
        {
            List<TaskCompletionSource> commits = _commits;
            if (commits.Count > 0)
            {
                _commits = [];
            }

            return commits;
        }
    }

    /// <summary>Takes the next work.</summary>
    public bool TryTake([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out IBackendRequest? request) => _requests.TryDequeue(out request);

    /// <summary>Refuses everything from now on.</summary>
    public void Close()
    {
        lock (_gate)
        {
            Volatile.Write(ref _isClosed, true);
        }
    }

    /// <summary>Fails everybody who waits.</summary>
    public void Fail(Exception fault)
    {
        foreach (TaskCompletionSource waiter in TakeCommits())
        {
            waiter.TrySetException(fault);
        }

        while (_requests.TryDequeue(out IBackendRequest? request))
        {
            request.Fail(fault);
        }
    }
}
