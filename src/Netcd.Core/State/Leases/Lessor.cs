using System.Buffers.Binary;
using System.Collections.Concurrent;
using Google.Protobuf;
using Netcd.Core.State.Backend;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;
using Record = Netcd.Protocol.Leases.Lease;

namespace Netcd.Core.State.Leases;

/// <summary>
/// Owns this member's leases. Every member applies grants, revocations, checkpoints and key attachments from the log.
/// Only the primary, which is the leader, tracks how long each lease has left.
/// <para>
/// Changes from the log run on the apply loop. Queries and renewals may come from any thread, and take no lock that the
/// apply loop holds for long.
/// </para>
/// </summary>
internal sealed partial class Lessor
{
    private readonly TimeProvider _clock;
    private readonly long _origin;
    private readonly LessorOptions _options;
    private readonly LessorMetrics _metrics;
    private readonly ILog _log;
    private readonly CheckpointOrder _checkpointOrder = new();

    // The apply loop is the only writer, so one lock stripe is enough. That also makes the enumeration order the same
    // on every machine.
    private readonly ConcurrentDictionary<long, Lease> _leases = new(concurrencyLevel: 1, capacity: 1024);

    /// <summary>Creates a lessor that has no leases and is not the primary.</summary>
    /// <param name="clock">Measures TTLs. Only its monotonic timestamps are used.</param>
    /// <param name="options">Limits and intervals.</param>
    /// <param name="metrics">The registry for the lease metrics.</param>
    /// <param name="log">Receives warnings.</param>
    public Lessor(TimeProvider clock, LessorOptions options, MetricRegistry metrics, ILog log)
    {
        _clock = clock;
        _origin = clock.GetTimestamp();
        _options = options;
        _metrics = new LessorMetrics(metrics);
        _log = log;
    }

    /// <summary>Number of leases. Thread-safe.</summary>
    public int Count => _leases.Count;

    internal LessorOptions Options => _options;

    /// <summary>Applies a grant. Apply loop only.</summary>
    /// <param name="id">The lease ID that the proposer chose, which must not be 0.</param>
    /// <param name="ttl">
    /// The requested TTL in seconds. It is raised to the minimum, and rejected if it exceeds
    /// <see cref="LessorOptions.MaxTtlSeconds"/>.
    /// </param>
    /// <param name="writer">Receives the lease's record.</param>
    public LeaseGrant Grant(long id, long ttl, IBackendWriter writer) => Grant(id, ttl, isFinal: false, writer);

    /// <summary>Applies a grant whose TTL may have been raised by its proposer (see <see cref="FinalTtl"/>).</summary>
    internal LeaseGrant Grant(long id, long ttl, bool isFinal, IBackendWriter writer)
    {
        if (id == 0)
        {
            return new LeaseGrant(EtcdError.LeaseNotFound, 0);
        }

        if (ttl > LessorOptions.MaxTtlSeconds)
        {
            return new LeaseGrant(EtcdError.LeaseTtlTooLarge, 0);
        }

        if (_leases.ContainsKey(id))
        {
            return new LeaseGrant(EtcdError.LeaseExists, 0);
        }

        var lease = new Lease(id, Math.Max(ttl, isFinal ? 1 : _options.MinTtlSeconds), remainingTtl: 0);
        _leases[id] = lease;
        Persist(lease, writer);
        StartClock(lease);
        _metrics.Granted.Add();
        _metrics.Ttl.Observe(lease.Ttl);
        return new LeaseGrant(EtcdError.None, lease.Ttl);
    }

    /// <summary>
    /// Starts a revocation by returning the keys to delete. They are sorted, so that every member assigns them the same
    /// sub revisions. The lease is kept for now, so that no client sees it gone while its keys exist. Apply loop only.
    /// </summary>
    /// <returns><see cref="EtcdError.None"/> or <see cref="EtcdError.LeaseNotFound"/>.</returns>
    public EtcdError PrepareRevoke(long id, out ReadOnlyMemory<byte>[] sortedKeys)
    {
        if (!_leases.TryGetValue(id, out Lease? lease))
        {
            sortedKeys = [];
            return EtcdError.LeaseNotFound;
        }

        sortedKeys = lease.Keys();
        KeySorter.Sort(sortedKeys);
        return EtcdError.None;
    }

    /// <summary>Finishes a revocation by removing the lease and its record. Apply loop only.</summary>
    public void CompleteRevoke(long id, IBackendWriter writer)
    {
        Invariant.That(_leases.TryGetValue(id, out Lease? lease), "a revocation is completed for a lease that does not exist");
        ForgetKeys(lease);
        _leases.TryRemove(id, out _);
        Span<byte> key = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(key, id);
        writer.Delete(BucketId.Lease, key);
        lease.MarkRevoked();
        ForgetExpiry();
        _metrics.Revoked.Add();
    }

    /// <summary>Applies a checkpoint. It has no effect if the lease no longer exists. Apply loop only.</summary>
    /// <param name="id">Lease id.</param>
    /// <param name="remainingTtl">
    /// The seconds that the next primary gives the lease, or 0 to clear the checkpoint.
    /// </param>
    /// <param name="persist">
    /// Whether to store the checkpoint. From cluster version 3.6 on it is always stored, and before that a flag
    /// decides.
    /// </param>
    /// <param name="writer">Receives the lease's record.</param>
    public void Checkpoint(long id, long remainingTtl, bool persist, IBackendWriter writer)
    {
        if (!_leases.TryGetValue(id, out Lease? lease))
        {
            return;
        }

        lease.RemainingTtl = remainingTtl;
        if (persist)
        {
            Persist(lease, writer);
        }

        ScheduleNextCheckpoint(lease);
    }

    /// <summary>
    /// Demotes this member and replaces all leases with those in the backend. The store attaches the keys afterward, as
    /// it loads them. Call this on the apply loop or before that loop starts.
    /// </summary>
    /// <exception cref="InvalidDataException">A record cannot be read.</exception>
    public void Restore(IBackendReader reader)
    {
        Demote();
        foreach (Lease lease in _leases.Values)
        {
            lease.MarkRevoked();
        }

        _leases.Clear();
        _attached.Clear();
        reader.ForEach(BucketId.Lease, (_, value) =>
        {
            Record record = Parse(value);
            long ttl = Math.Clamp(record.TTL, 1, LessorOptions.MaxTtlSeconds);
            _leases[record.ID] = new Lease(record.ID, ttl, record.RemainingTTL);
            return true;
        });
    }

    private static Record Parse(ReadOnlySpan<byte> value)
    {
        try
        {
            return Record.Parser.ParseFrom(value);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException("bucket lease holds a record that is not a leasepb.Lease: " + e.Message, e);
        }
    }

    private static void Persist(Lease lease, IBackendWriter writer)
    {
        Span<byte> key = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(key, lease.Id);
        var record = new Record { ID = lease.Id, TTL = lease.Ttl, RemainingTTL = lease.RemainingTtl };
        writer.Put(BucketId.Lease, key, record.ToByteArray());
    }
}
