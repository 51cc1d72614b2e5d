using System.Collections.Concurrent;

namespace Netcd.Core.Backend;

/// <summary>Long work of the backend loop, one job after the other and slice by slice. <see cref="Add"/> and <see cref="SetDue"/> are thread-safe, the rest belongs to the backend loop.</summary>
internal sealed class BackendJobs
{
    private readonly ConcurrentQueue<(IBackendJob Job, bool IsFirst)> _added = new();
    private readonly List<IBackendJob> _jobs = [];
    private CommitVolume _written;
    private bool _isDue;

    /// <summary>Adds a job behind those that wait, or ahead of all, which then rest until it is done. The loop must be woken.</summary>
    public void Add(IBackendJob job, bool isFirst)
    {
        _added.Enqueue((job, isFirst));
        SetDue();
    }

    /// <summary>The pause after the last slice is over.</summary>
    public void SetDue() => Volatile.Write(ref _isDue, true);

    /// <summary>Counts a commit for the next slice.</summary>
    public void OnCommitted(RevisionBuffer records) =>
        _written = _jobs.Count == 0 ? default : new CommitVolume(_written.Records + records.Count, _written.Bytes + records.Bytes);

    /// <summary>Runs a slice of the first job if it is due.</summary>
    /// <returns>Pause before the next slice, or null when there is nothing to wait for.</returns>
    public TimeSpan? RunSlice()
    {
        TakeAdded();
        if (_jobs.Count == 0 || !Volatile.Read(ref _isDue))
        {
            return null;
        }

        Volatile.Write(ref _isDue, false);
        (CommitVolume written, _written) = (_written, default);
        TimeSpan pause = _jobs[0].RunSlice(written);
        if (pause == Timeout.InfiniteTimeSpan)
        {
            _jobs.RemoveAt(0);
            pause = TimeSpan.Zero;
        }

        return _jobs.Count > 0 ? pause : null;
    }

    /// <summary>Ends all jobs where they are.</summary>
    public void Abandon(Exception reason)
    {
        TakeAdded();
        foreach (IBackendJob job in _jobs)
        {
            job.Abandon(reason);
        }

        _jobs.Clear();
    }

    private void TakeAdded()
    {
        while (_added.TryDequeue(out var added))
        {
            _jobs.Insert(added.IsFirst ? 0 : _jobs.Count, added.Job);
            _written = added.IsFirst ? default : _written;
        }
    }
}
