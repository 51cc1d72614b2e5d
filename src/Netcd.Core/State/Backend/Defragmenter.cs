namespace Netcd.Core.State.Backend;

/// <summary>Starts a defragmentation, or lets the caller join the one that is in progress. Thread-safe.</summary>
internal sealed class Defragmenter(BackendLoop loop, Func<DefragmentJob> createJob)
{
    private DefragmentJob? _job;

    /// <inheritdoc cref="BackendStore.DefragmentAsync"/>
    public Task RunAsync()
    {
        var finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.AddRequest(new Request(this, finished));
        return finished.Task;
    }

    // Requests run directly after a commit. A compaction that is paused by this request therefore has all its deletions
    // in the file already.
    private void Join(TaskCompletionSource finished)
    {
        if (_job is not { Waiters.Count: > 0 })
        {
            _job = createJob();
            loop.AddJob(_job, isFirst: true);
        }

        _job.Waiters.Add(finished);
    }

    private sealed class Request(Defragmenter owner, TaskCompletionSource finished) : IBackendRequest
    {
        public void Run() => owner.Join(finished);

        public void Fail(Exception fault) => finished.TrySetException(fault);
    }
}
