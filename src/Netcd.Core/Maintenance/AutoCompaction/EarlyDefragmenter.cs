using Netcd.Core.Mvcc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Maintenance.AutoCompaction;

/// <summary>Defragments a file that nears the quota although much of it is free. Not thread-safe.</summary>
/// <remarks>
/// The quota counts the whole file. Large values need adjacent pages, so they make it grow despite its free pages.
/// </remarks>
internal sealed class EarlyDefragmenter(MvccStore store, SpaceLevels levels, TimeProvider clock, ILog log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    private long? _failed;

    /// <summary>Completes when the file has been defragmented, or immediately if that would not help.</summary>
    public async Task RunIfNeededAsync()
    {
        long size = store.Backend.Size;
        if (size <= levels.LargestFile || size - store.Backend.SizeInUse < size / 10 || IsCompacting()
            || (_failed is { } failed && clock.GetElapsedTime(failed) < RetryDelay))
        {
            return;
        }

        try
        {
            log.Info("defragmenting to stay below the quota");
            await store.Backend.DefragmentAsync();
        }
        catch (IOException e)
        {
            log.Warn("failed to defragment", [("error", e.Message), ("retry-interval", RetryDelay)]);
        }

        // If writes have filled the new file, it has few free pages, and the attempt has not failed.
        bool isUnchanged = store.Backend.Size >= size && store.Backend.Size - store.Backend.SizeInUse >= size / 10;
        _failed = isUnchanged ? clock.GetTimestamp() : null;
    }

    // A defragmentation would pause the compaction and copy what it is about to remove.
    private bool IsCompacting()
    {
        MvccView view = store.AcquireView();
        try
        {
            return view.IsCompacting();
        }
        finally
        {
            view.Release();
        }
    }
}
