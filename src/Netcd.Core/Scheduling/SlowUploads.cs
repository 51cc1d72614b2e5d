namespace Netcd.Core.Scheduling;

/// <summary>
/// Counts the memory of the uploads that have lost their turn. They never wait for it: when it is short, an upload of
/// the client and connection that hold the most is ended. Thread-safe.
/// </summary>
/// <param name="context">Receives the refusals.</param>
/// <param name="capacity">Returns the bytes that slow uploads may hold.</param>
internal sealed class SlowUploads(GateContext context, Func<long> capacity)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Upload, long> _held = [];
    private long _used;

    public long Used => Volatile.Read(ref _used);

    public long Capacity => capacity();

    /// <summary>Sets the bytes that an upload holds. Call <see cref="EndExcess"/> afterward, unlocked.</summary>
    public void Charge(Upload upload, long bytes)
    {
        lock (_lock)
        {
            _used += bytes - (_held.Remove(upload, out long before) ? before : 0);
            if (bytes > 0)
            {
                _held.Add(upload, bytes);
            }
        }
    }

    /// <summary>Ends uploads until the others fit.</summary>
    public void EndExcess()
    {
        while (Used > Capacity && TakeHeaviest() is { } upload)
        {
            context.OnRefused(upload.Flow);
            upload.End();
        }
    }

    private Upload? TakeHeaviest()
    {
        lock (_lock)
        {
            // The last upload may always finish, so that no request is too large to ever arrive.
            if (_used <= Capacity || _held.Count < 2)
            {
                return null;
            }

            IEnumerable<Upload> client = Heaviest(_held.Keys, static upload => upload.Flow.Client);
            IEnumerable<Upload> connection = Heaviest(client, static upload => upload.Flow.Connection);

            // The upload that has sent the least loses the least work.
            Upload victim = connection.MinBy(upload => _held[upload])!;
            Charge(victim, 0);
            return victim;
        }
    }

    private IGrouping<string, Upload> Heaviest(IEnumerable<Upload> uploads, Func<Upload, string> keyOf) =>
        uploads.GroupBy(keyOf, StringComparer.Ordinal).MaxBy(group => group.Sum(upload => _held[upload]))!;
}
