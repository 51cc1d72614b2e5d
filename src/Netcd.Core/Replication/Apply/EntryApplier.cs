using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Raft;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Applies normal entries: v3 requests to the backend and v2 requests to the v2 store.
/// <para>
/// The backend already contains the effects of all entries up to its consistent index, so only later entries change it.
/// Their effects are committed atomically with the new index. The v2 store and the membership are in memory and are
/// rebuilt at startup, so every entry is applied to them.
/// </para>
/// </summary>
internal sealed class EntryApplier
{
    private readonly BackendStore _backend;
    private readonly V3Applier _v3;
    private readonly V2Applier _v2;
    private readonly PendingRequests _pending;
    private readonly TimeProvider _clock;

    /// <summary>Creates the applier. <paramref name="clock"/> affects only the TTLs shown in v2 responses.</summary>
    public EntryApplier(BackendStore backend, V3Applier v3, V2Applier v2, PendingRequests pending, TimeProvider clock)
    {
        _clock = clock;
        _backend = backend;
        _v3 = v3;
        _v2 = v2;
        _pending = pending;
    }

    /// <summary>
    /// Raised on the apply loop with the term when a leader's first entry is applied. All entries of earlier terms have
    /// been applied by then.
    /// </summary>
    public event Action<ulong>? NewTermApplied;

    /// <summary>
    /// The last entry that was committed before this startup. No caller can be waiting for such an entry, even if the
    /// request IDs match: a clock that starts at the same time after every boot can give a new request an old ID.
    /// </summary>
    public ulong LastOfEarlierRuns { get; init; }

    /// <summary>Is notified of entries that other etcd versions cannot replay.</summary>
    public required ForeignEntries Foreign { get; init; }

    /// <summary>Applies one normal entry.</summary>
    /// <returns>
    /// The request ID and the result. The ID is 0 if the entry has no request or no caller can be waiting for it.
    /// </returns>
    public AppliedRequest Apply(in Entry entry)
    {
        bool isReplayed = entry.Index <= LastOfEarlierRuns;
        if (entry.Index <= _backend.ConsistentIndex)
        {
            AppliedRequest skipped = Dispatch(entry, isEffective: false, isReplayed);
            return isReplayed || !_pending.IsWaiting(skipped.RequestId)
                ? default
                : throw new InvariantViolationException(
                    $"a new request was assigned entry {entry.Index}, but the database has already applied entry "
                    + $"{_backend.ConsistentIndex}; the WAL and the database do not belong together");
        }

        using BackendEntry bracket = _backend.BeginEntry(entry.Index, entry.Term);
        AppliedRequest request = Dispatch(entry, isEffective: true, isReplayed);
        bracket.Complete();
        return isReplayed ? default : request;
    }

    private AppliedRequest Dispatch(in Entry entry, bool isEffective, bool isReplayed)
    {
        ReadOnlySpan<byte> data = entry.Data.Span;
        if (data.IsEmpty)
        {
            NewTermApplied?.Invoke(entry.Term);
            return default;
        }

        if (InternalRequestView.TryParse(data, out InternalRequestView request))
        {
            if (MembershipRequests.Includes(request.Kind))
            {
                return ApplyMembership(entry.Index, request, isEffective);
            }

            if (RaiseEntry.Is(request))
            {
                Foreign.OnRaise(entry.Index);
            }

            bool isWaiting = !isReplayed && _pending.IsWaiting(request.Id);
            return new(request.Id, isEffective ? _v3.Apply(request, isWaiting) : default);
        }

        if (!V2RequestCodec.TryDecode(data, out V2Request? v2))
        {
            throw new InvariantViolationException($"entry {entry.Index} is neither a v3 nor a v2 request");
        }

        if (V2Path.IsBelow(v2.Path, V2Path.ClusterPrefix))
        {
            Foreign.OnOldAnnouncement(entry.Index);
        }

        return new(v2.Id, ApplyV2(v2, isEffective));
    }

    private AppliedRequest ApplyMembership(ulong index, in InternalRequestView request, bool isEffective)
    {
        EtcdVersion? before = _v3.Membership.ClusterVersion;
        ApplyResult result = default;
        if (isEffective)
        {
            result = _v3.Apply(request, isWaiting: false);
        }
        else
        {
            _v3.Membership.Replay(request.Kind, request.Body);
        }

        if (_v3.Membership.ClusterVersion < before)
        {
            Foreign.OnLowered(index);
        }

        return new(request.Id, result);
    }

    /// <summary>The clock affects only the TTLs shown in the response. No stored state depends on it.</summary>
    private ApplyResult ApplyV2(V2Request request, bool isEffective)
    {
        long now = (_clock.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        V2Result result = _v2.Apply(request, now, isEffective ? _backend : null, isEffective ? _backend.Journal : null);
        return new(EtcdError.None, _v3.Revision, null, result);
    }
}
