namespace Netcd.Core.Backend;

/// <summary>Long work that the backend loop does in slices between its commits.</summary>
public interface IBackendJob
{
    /// <summary>Does one slice, on the backend loop.</summary>
    /// <param name="written">What was committed since the last slice. A slice must grow with it, or a busy member never finishes the job.</param>
    /// <returns>Pause before the next slice, or <see cref="Timeout.InfiniteTimeSpan"/> when the job is done.</returns>
    TimeSpan RunSlice(CommitVolume written);

    /// <summary>Says that the job will not be continued, because the backend stopped or its file was replaced.</summary>
    void Abandon(Exception reason);
}
