using System.Collections.Concurrent;
using Netcd.Storage;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Runs the backend loop's long jobs, one at a time and in slices. <see cref="Add"/> and <see cref="SetDue"/> are
/// thread-safe. The other members are for the backend loop only.
/// </summary>
internal sealed class BackendJobs
{
    private readonly ConcurrentQueue<(IBackendJob Job, bool IsFirst)> _added = new();
    private readonly List<IBackendJob> _jobs = [];
    private CommitVolume _written;
    private bool _isDue;

    /// <summary>
    /// Queues a job. If <paramref name="isFirst"/> is set, the other jobs pause until it is done. The caller must wake
    /// the loop.
    /// </summary>
    public void Add(IBackendJob job, bool isFirst) => _added.Enqueue((job, isFirst));

    /// <summary>Signals that the pause after the last slice is over.</summary>
    public void SetDue() => Volatile.Write(ref _isDue, true);

    /// <summary>Adds a commit to the volume that the next slice must keep up with.</summary>
    public void OnCommitted(RevisionBuffer records) =>
        _written = _jobs.Count == 0 ? default : new CommitVolume(_written.Records + records.Count, _written.Bytes + records.Bytes);

    /// <summary>Runs a slice of the first job if it is due.</summary>
    /// <returns>The pause before the next slice, or null if there is nothing to wait for.</returns>
    public TimeSpan? RunSlice()
    {
        TakeAdded();
        if (_jobs.Count == 0 || !Volatile.Read(ref _isDue))
        {
            return null;
        }

        Volatile.Write(ref _isDue, false);
        (CommitVolume written, _written) = (_written, default);
        TimeSpan pause = RunSlice(_jobs[0], written);
        if (pause == Timeout.InfiniteTimeSpan)
        {
            _jobs.RemoveAt(0);
            pause = TimeSpan.Zero;
        }

        return _jobs.Count > 0 ? pause : null;
    }

    /// <summary>Abandons the other jobs and runs this one to its end, unless it is null.</summary>
    public void Finish(IBackendJob? last)
    {
        if (last is not null)
        {
            Abandon(new ObjectDisposedException(nameof(BackendStore), "the backend was stopped"));
            while (last.RunSlice(default) != Timeout.InfiniteTimeSpan)
            {
            }
        }
    }

    /// <summary>Abandons all jobs without finishing them.</summary>
    public void Abandon(Exception reason)
    {
        TakeAdded();
        foreach (IBackendJob job in _jobs)
        {
            job.Abandon(reason);
        }

        _jobs.Clear();
    }

    private static TimeSpan RunSlice(IBackendJob job, CommitVolume written)
    {
        try
        {
            return job.RunSlice(written);
        }
        catch (InvalidDatabaseException e)
        {
            // The damage has been reported. A job is optional, so the member can go on serving what is intact.
            job.Abandon(e);
            return Timeout.InfiniteTimeSpan;
        }
    }

    private void TakeAdded()
    {
        while (_added.TryDequeue(out var added))
        {
            _jobs.Insert(added.IsFirst ? 0 : _jobs.Count, added.Job);
            _written = added.IsFirst ? default : _written;

            // If the adding thread set the flag, a slice could clear it before the loop has seen the job.
            SetDue();
        }
    }
}
