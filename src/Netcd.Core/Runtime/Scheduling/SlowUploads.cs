namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// Counts the memory of the uploads that have lost their turn. They never wait for it: when it is short, an upload of
/// the client and connection that hold the most is ended. Thread-safe.
/// </summary>
/// <param name="context">Receives the refusals.</param>
/// <param name="capacity">Returns the bytes that slow uploads may hold.</param>
internal sealed class SlowUploads(GateContext context, Func<long> capacity)
{
    // With a large heap, a whole flood would otherwise arrive at once, and all of it would finish late.
    private const long MaxUncrowded = 128 << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<Upload, (long Held, long Expected)> _uploads = [];
    private long _used;
    private long _expected;
    private long _allArrived;

    public long Used => Volatile.Read(ref _used);

    public long Capacity => capacity();

    /// <summary>Whether the slow uploads will need so much memory that new ones should be admitted slowly.</summary>
    public bool IsCrowded => Volatile.Read(ref _expected) > Math.Min(Capacity / 4, MaxUncrowded);

    /// <summary>The bytes that have ever arrived for any upload, which show whether the member is receiving.</summary>
    public long AllArrived => Volatile.Read(ref _allArrived);

    public void CountArrival(long bytes) => Interlocked.Add(ref _allArrived, bytes);

    /// <summary>Sets what an upload holds and expects. Call <see cref="EndExcess"/> afterward, unlocked.</summary>
    public void Charge(Upload upload, long held, long expected)
    {
        lock (_lock)
        {
            expected = Math.Max(held, expected);
            _uploads.Remove(upload, out (long Held, long Expected) before);
            _used += held - before.Held;
            _expected += expected - before.Expected;
            if (expected > 0)
            {
                _uploads.Add(upload, (held, expected));
            }
        }
    }

    /// <summary>Refuses a new upload, and counts that, if memory is short and its connection has slow ones.</summary>
    public bool Refuses(Flow flow)
    {
        lock (_lock)
        {
            if (_used <= Capacity / 4 * 3 || !_uploads.Keys.Any(other => other.Flow.Connection == flow.Connection))
            {
                return false;
            }
        }

        context.OnRefused(flow);
        return true;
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
            if (_used <= Capacity || _uploads.Count < 2)
            {
                return null;
            }

            IEnumerable<Upload> client = Heaviest(_uploads.Keys, static upload => upload.Flow.Client);

            // An upload that has its turn back is complete, and will soon free its memory anyway.
            client = client.GroupBy(static upload => upload.HasTurn).MinBy(static group => group.Key)!;
            IEnumerable<Upload> connection = Heaviest(client, static upload => upload.Flow.Connection);

            // The upload that has sent the least loses the least work.
            Upload victim = connection.MinBy(upload => _uploads[upload].Held)!;
            Charge(victim, 0, 0);
            return victim;
        }
    }

    private IGrouping<string, Upload> Heaviest(IEnumerable<Upload> uploads, Func<Upload, string> keyOf) =>
        uploads.GroupBy(keyOf, StringComparer.Ordinal).MaxBy(HeldBy)!;

    private long HeldBy(IEnumerable<Upload> uploads) => uploads.Sum(upload => _uploads[upload].Held);
}
