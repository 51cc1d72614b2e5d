namespace Netcd.Core.State.Backend;

/// <summary>A long job that the backend loop runs in slices between its commits.</summary>
internal interface IBackendJob
{
    /// <summary>Runs one slice on the backend loop.</summary>
    /// <param name="written">
    /// The volume committed since the last slice. The slice must grow with it, or a busy member would never finish the
    /// job.
    /// </param>
    /// <returns>
    /// The pause before the next slice, or <see cref="Timeout.InfiniteTimeSpan"/> when the job is done.
    /// </returns>
    TimeSpan RunSlice(CommitVolume written);

    /// <summary>
    /// Notifies the job that it will not continue, because the backend stopped or its file was replaced.
    /// </summary>
    void Abandon(Exception reason);
}
