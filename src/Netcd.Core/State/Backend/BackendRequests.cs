using System.Collections.Concurrent;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Holds the callers that wait for a commit, or for work that the backend loop does after one. Thread-safe.
/// </summary>
internal sealed class BackendRequests
{
    private readonly Lock _gate = new();
    private readonly ConcurrentQueue<IBackendRequest> _requests = new();
    private List<TaskCompletionSource> _commits = [];
    private bool _isClosed;

    /// <summary>Whether the backend was stopped. If so, new requests fail immediately.</summary>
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

    /// <summary>Removes and returns the waiters for the commit that is about to begin.</summary>
    public List<TaskCompletionSource> TakeCommits()
    {
        lock (_gate)
        {
            // Even an empty list is replaced. Callers that arrive during this commit must wait for the next one.
            List<TaskCompletionSource> commits = _commits;
            _commits = [];
            return commits;
        }
    }

    public bool TryTake([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out IBackendRequest? request) => _requests.TryDequeue(out request);

    /// <summary>Rejects all further requests.</summary>
    public void Close()
    {
        lock (_gate)
        {
            Volatile.Write(ref _isClosed, true);
        }
    }

    /// <summary>Fails all pending waiters and requests.</summary>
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
