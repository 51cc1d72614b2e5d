namespace Netcd.Server.Peers.Links;

/// <summary>Keeps the newest upload of a snapshot for a while after its connection broke. Thread-safe.</summary>
internal sealed class ResumableUploads(TimeProvider clock)
{
    /// <summary>How long both ends wait for each other.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private SnapshotUpload? _newest;

    // Exists while no request owns the newest upload.
    private ITimer? _expiry;

    /// <summary>Makes an upload the newest one, or none, and deletes what was kept.</summary>
    public void Replace(SnapshotUpload? upload)
    {
        lock (_lock)
        {
            TakeKept()?.Incoming.Dispose();
            _newest = upload is { Id.Length: > 0 } ? upload : null;
        }
    }

    /// <summary>The request that owned an upload has ended.</summary>
    public void Release(SnapshotUpload upload)
    {
        lock (_lock)
        {
            if (upload == _newest && upload.IsWaiting)
            {
                _expiry = clock.CreateTimer(_ => Expire(upload), null, Patience, Timeout.InfiniteTimeSpan);
                return;
            }

            _newest = upload == _newest ? null : _newest;
        }

        upload.Incoming.Dispose();
    }

    /// <summary>Whether an upload is known.</summary>
    /// <param name="id">Its id.</param>
    /// <param name="offset">Where it can be resumed; null while a request owns it.</param>
    public bool TryFind(string id, out long? offset)
    {
        lock (_lock)
        {
            offset = _expiry is null ? null : _newest?.Length;
            return _newest?.Id == id;
        }
    }

    /// <summary>Gives a kept upload to the request that goes on exactly where it ends; null for any other.</summary>
    public SnapshotUpload? Resume(string id, long offset)
    {
        lock (_lock)
        {
            return _newest?.Id == id && _newest.Length == offset ? TakeKept() : null;
        }
    }

    private SnapshotUpload? TakeKept()
    {
        SnapshotUpload? kept = _expiry is null ? null : _newest;
        _expiry?.Dispose();
        _expiry = null;
        return kept;
    }

    private void Expire(SnapshotUpload upload)
    {
        lock (_lock)
        {
            if (upload == _newest && _expiry is not null)
            {
                Replace(null);
            }
        }
    }
}
