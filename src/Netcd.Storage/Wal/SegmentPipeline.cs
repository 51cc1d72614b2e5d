using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

/// <summary>Keeps one preallocated file ready to become the next segment. Thread-safe.</summary>
internal sealed class SegmentPipeline(IDisk disk, string directory, long size, ILog log) : IDisposable
{
    private readonly Lock _gate = new();
    private volatile IDiskFile? _ready;
    private int _made;
    private bool _disposed;

    /// <summary>Whether a file is ready. It takes no lock, because that is held while a file is allocated.</summary>
    public bool HasReady => _ready is not null;

    /// <summary>
    /// Preallocates the next file if none is ready. A failure is only logged, because <see cref="Take"/> tries again.
    /// </summary>
    public void Prepare()
    {
        lock (_gate)
        {
            if (_ready is not null || _disposed)
            {
                return;
            }

            try
            {
                _ready = Allocate();
            }
            catch (IOException e)
            {
                log.Error("failed to preallocate space when creating a new WAL", [("size", size), ("error", e.Message)]);
            }
        }
    }

    /// <summary>
    /// Returns the file that is ready, or creates one. The caller must rename it before the next call.
    /// </summary>
    public IDiskFile Take()
    {
        lock (_gate)
        {
            IDiskFile file = _ready ?? Allocate();
            _ready = null;
            return file;
        }
    }

    /// <summary>Closes the file that is ready, and deletes it if <paramref name="delete"/> is set.</summary>
    public void Close(bool delete)
    {
        lock (_gate)
        {
            _disposed = true;
            IDiskFile? file = _ready;
            _ready = null;
            if (file is not null && delete)
            {
                disk.Delete(file.Path);
            }

            file?.Dispose();
        }
    }

    public void Dispose() => Close(delete: false);

    private IDiskFile Allocate()
    {
        // Alternate between two names, as etcd does, because the previous file may not have been renamed yet.
        string path = Path.Combine(directory, $"{_made % 2}.tmp");

        // A leftover file may contain the header of a segment that was never used, but a new segment must contain only
        // zeros.
        disk.Delete(path);
        IDiskFile file = WalSegment.Lock(disk.Open(path, OpenMode.CreateNew));
        try
        {
            file.Allocate(size);
        }
        catch
        {
            file.Dispose();
            throw;
        }

        _made++;
        return file;
    }
}
