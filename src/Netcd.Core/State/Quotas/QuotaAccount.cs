using System.Text;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Core.State.Usage;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Quotas;

/// <summary>Tracks how much of one rule's limits is used. Thread-safe.</summary>
/// <remarks>
/// An exact running total would cost each put a lookup of the value that it replaces. The account instead keeps an
/// upper bound: the last measurement plus everything that was put since. Only a write that does not fit within that
/// bound causes a new measurement, and only a measurement can refuse a write.
/// </remarks>
internal sealed class QuotaAccount(QuotaRule rule, MvccStore store)
{
    /// <summary>The pause after a measurement, as a multiple of its duration.</summary>
    private const int PauseFactor = 3;

    /// <summary>The same for a measurement that no write waits for.</summary>
    private const int IdlePauseFactor = 100;

    /// <summary>Deletions by Kubernetes may exceed the quota by a quarter plus this many bytes.</summary>
    private const int DeletionBytes = 64 << 10;

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private volatile Measurement? _measured;
    private Task<EtcdError>? _measuring;
    private long _waitingBytes;

    // The lowest measured size, or the limit if that is higher. It never grows, so repeated updates cannot creep.
    private long _floor = long.MaxValue;

    // These totals only grow. The apply loop writes the first three, and the others change under the lock.
    private long _changes;
    private long _created;
    private long _putBytes;
    private KeyUsage _reserved;
    private KeyUsage _released;

    public QuotaRule Rule => rule;

    public byte[] Prefix { get; } = Encoding.UTF8.GetBytes(rule.Name);

    public WriteRate? Rate { get; } = rule.WriteRate is { } rate ? new WriteRate(rate, store.Clock) : null;

    /// <summary>The account of the longest other prefix that contains this one.</summary>
    public QuotaAccount? Parent { get; set; }

    /// <summary>The result of the last measurement, or null if there was none.</summary>
    public KeyUsage? Used => _measured?.Used;

    /// <summary>Returns whether a measurement that only serves reports may start.</summary>
    /// <param name="affordable">A measurement that takes less time than this needs no pause.</param>
    public bool IsDue(TimeSpan affordable) => rule is not { Bytes: null, Keys: null }
        && (_measured is not { } last || last.Took < affordable
            || store.Clock.GetElapsedTime(last.Ended) >= last.Took * IdlePauseFactor);

    /// <summary>Changes the size of the requests that this account holds back, and returns the new size.</summary>
    public long AddWaiting(long bytes) => Interlocked.Add(ref _waitingBytes, bytes);

    /// <summary>Counts a change that readers can already see. Apply loop only.</summary>
    public void OnChange(in KeyChange change)
    {
        _created += change.IsCreate ? 1 : 0;
        _putBytes += change.IsDelete ? 0 : change.KeyValue.Length;
        Volatile.Write(ref _changes, _changes + 1);
    }

    /// <summary>Returns whether a write fits within the upper bound.</summary>
    public bool HasRoom(long keys, long bytes) =>
        rule is { Bytes: null, Keys: null }
        || (_measured is { } last && last.IsOf(store)
            && !(last.Used.Keys + _created - last.Put.Keys + _reserved.Keys - _released.Keys + keys > rule.Keys)
            && !(last.Used.LiveBytes + _putBytes - last.Put.LiveBytes + _reserved.LiveBytes - _released.LiveBytes
                + bytes > rule.Bytes));

    /// <summary>Reserves room for a write if that needs no measurement.</summary>
    public bool TryReserve(KeyUsage growth)
    {
        lock (_lock)
        {
            bool fits = growth == default || HasRoom(growth.Keys, growth.LiveBytes);
            _reserved += fits ? growth : default;
            return fits;
        }
    }

    /// <summary>Reserves room after <see cref="RefreshAsync"/>, or returns the limit that is in the way.</summary>
    /// <param name="growth">What the write adds.</param>
    /// <param name="isDeletion">Whether it grows only objects that Kubernetes is deleting.</param>
    public string? Reserve(KeyUsage growth, bool isDeletion)
    {
        lock (_lock)
        {
            KeyUsage after = _measured!.Used + _reserved - _measured.Released + growth;
            _floor = Math.Min(_floor, Math.Max(_measured.Used.LiveBytes, rule.Bytes ?? 0));
            bool isExcused = isDeletion && after.LiveBytes <= _floor + (_floor / 4) + DeletionBytes;
            string? limit = growth.Keys > 0 && after.Keys > rule.Keys ? $"{rule.Keys} keys"
                : after.LiveBytes > rule.Bytes && !isExcused ? $"{rule.Bytes} bytes"
                : null;
            _reserved += limit is null ? growth : default;
            return limit;
        }
    }

    /// <summary>Ends a reservation after its write was applied or has failed.</summary>
    public void Release(KeyUsage growth)
    {
        lock (_lock)
        {
            _released += growth;
        }
    }

    /// <summary>Waits for a measurement that includes every write that has completed on this member.</summary>
    public async Task<EtcdError> RefreshAsync(HeavyWork work)
    {
        (long changes, long released) = (Volatile.Read(ref _changes), _released.LiveBytes);
        EtcdError error = EtcdError.None;
        while (error == EtcdError.None && !IsFresh(_measured))
        {
            Task<EtcdError> measuring;
            lock (_lock)
            {
                measuring = _measuring = _measuring is { IsCompleted: false } ? _measuring : MeasureAsync(work);
            }

            error = await measuring;
        }

        return error;

        bool IsFresh(Measurement? last) =>
            last?.Changes >= changes && last.Released.LiveBytes >= released && last.IsOf(store);
    }

    private async Task<EtcdError> MeasureAsync(HeavyWork work)
    {
        await Task.Yield();
        TimeProvider clock = store.Clock;
        if (_measured is { } last && (last.Took * PauseFactor) - clock.GetElapsedTime(last.Ended) is var pause
            && pause > TimeSpan.Zero)
        {
            await Task.Delay(pause < MaxPause ? pause : MaxPause, clock);
        }

        // The totals are read before the scan, so a concurrent write may be counted twice but is never missed.
        var next = new Measurement(new(store.Index), Volatile.Read(ref _changes), new(_created, _putBytes), _released);
        long started = clock.GetTimestamp();
        var scan = new LiveScan(store, Prefix, readsValues: rule.Bytes is not null);
        EtcdError error = await scan.RunAsync(work, default);
        if (error == EtcdError.None)
        {
            long ended = clock.GetTimestamp();
            _measured = next with { Used = scan.Used, Took = clock.GetElapsedTime(started, ended), Ended = ended };
        }

        return error;
    }

    private sealed record Measurement(
        WeakReference<KeyIndex> Index, long Changes, KeyUsage Put, KeyUsage Released, KeyUsage Used = default,
        TimeSpan Took = default, long Ended = 0)
    {
        // A snapshot from the leader replaces the index without reporting its changes.
        public bool IsOf(MvccStore store) => Index.TryGetTarget(out KeyIndex? index) && index == store.Index;
    }

    private sealed class LiveScan(MvccStore store, byte[] prefix, bool readsValues) : PrefixScan(store, prefix)
    {
        public KeyUsage Used { get; private set; }

        protected override void Visit(in ReadState state, ReadOnlySpan<byte> key, in KeyState entry)
        {
            if (LiveRevision(state, key, entry) is { } revision)
            {
                Used += new KeyUsage(1, key.Length + (readsValues ? ValueLength(state, revision) : 0));
            }
        }
    }
}
