using System.Buffers;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Api;

/// <summary>
/// Handles key-value requests. Thread-safe.
/// <para>
/// A write is validated and passed to the <see cref="Proposer"/>, which runs the <see cref="ProposalRules"/>. A
/// linearizable read first waits until this member has caught up, and only then checks permissions and reads.
/// </para>
/// </summary>
/// <remarks>
/// Requests are passed as the bytes that the client sent. They must not change until the result is available.
/// </remarks>
internal sealed partial class KvApi
{
    // A range with a limit up to this size does not count against --max-concurrent-scans.
    private const int MaxShortRange = 256;

    private readonly AuthApi _auth;
    private readonly Proposer _proposer;
    private readonly RequestScheduler _scheduler;
    private readonly WriteAdmission _writes;
    private readonly RaftLoop _raft;
    private readonly ClusterMembership _membership;
    private readonly Lessor _lessor;
    private readonly int _maxTxnOps;
    private readonly int _streamPartBytes;

    internal KvApi(
        AuthApi auth, Proposer proposer, RaftLoop raft, ClusterMembership membership, MvccStore store, Lessor lessor,
        int maxTxnOps, int maxRequestBytes, RequestScheduler scheduler)
    {
        _scheduler = scheduler;
        Quotas = new QuotaCheck(store, auth, lessor, raft, membership, scheduler);
        _writes = new WriteAdmission(proposer, Quotas, scheduler);
        _auth = auth;
        _proposer = proposer;
        _raft = raft;
        _membership = membership;
        Store = store;
        _lessor = lessor;
        _maxTxnOps = maxTxnOps;
        _streamPartBytes = maxRequestBytes;
    }

    /// <summary>The keys. A read from them is linearizable only after <see cref="ReadBarrierAsync"/>.</summary>
    public MvccStore Store { get; }

    /// <summary>Records the duration of reads.</summary>
    public required RequestDurations Durations { get; init; }

    /// <summary>
    /// Limits the number of concurrent large ranges, to leave CPU time for other requests. Null means no limit.
    /// </summary>
    public required SemaphoreSlim? Scans { get; init; }

    /// <summary>The error for a request that needs a damaged database page.</summary>
    internal EtcdError DamageError => DatabaseRules.DamageError(_membership);

    /// <summary>Enforces the quotas of prefixes and users.</summary>
    internal QuotaCheck Quotas { get; }

    /// <summary>Admits the writes of clients.</summary>
    internal WriteAdmission Writes => _writes;

    private KvReader Reader => field ??= new KvReader(_auth, Store, _lessor, _membership, Durations, _scheduler);

    /// <summary>Reads a key or a range of keys.</summary>
    /// <param name="credentials">The caller's credentials.</param>
    /// <param name="request">The encoded <c>RangeRequest</c>.</param>
    /// <param name="started">The timestamp at which the request arrived, or null for now.</param>
    /// <param name="origin">The call behind the request.</param>
    /// <returns>
    /// A result whose body is the start of the response. If more follows, its response is a <see cref="RangeRest"/>.
    /// </returns>
    public ValueTask<ApplyResult> RangeAsync(
        in Credentials credentials, in ReadOnlySequence<byte> request, long? started, in RequestOrigin origin)
    {
        RequestBytes bytes = RequestBytes.Of(request);
        EtcdError error = CheckRange(bytes.Span, out RangeRequestView range);
        if (error != EtcdError.None)
        {
            bytes.Dispose();
            return Refused(error);
        }

        long arrived = started ?? Durations.Now;
        ValueTask<EtcdError> barrier = range.Serializable ? default : ReadBarrierAsync();
        bool isScan = Scans is not null && !range.RangeEnd.IsEmpty && range.Limit is <= 0 or > MaxShortRange;
        RequestCost cost = range.RangeEnd.IsEmpty ? default : RequestCost.Of(Store.Index, range);
        if (isScan || cost.IsHeavy)
        {
            return Reader.ReadApartAsync(barrier, bytes, credentials, arrived, origin, cost, isScan ? Scans : null);
        }

        Task? reader = null;
        if (!barrier.IsCompletedSuccessfully || (reader = origin.WaitForReader()) is not null)
        {
            return Reader.RangeLaterAsync(barrier, reader, bytes, credentials, arrived, origin);
        }

        return Reader.RangeNowAsync(range, bytes, credentials, barrier.Result, arrived, origin);
    }

    /// <summary>Proposes an encoded <c>PutRequest</c>, and completes when it is applied or has failed.</summary>
    /// <inheritdoc cref="WriteAdmission.ProposeAsync"/>
    public ValueTask<ApplyResult> PutAsync(
        in Credentials credentials, in ReadOnlySequence<byte> request, in RequestOrigin origin)
    {
        using RequestBytes bytes = RequestBytes.Of(request);
        EtcdError error = _auth.Identify(credentials, out AuthCaller caller);
        return error == EtcdError.None ? ProposePut(bytes.Span, caller, origin) : Refused(error);
    }

    private ValueTask<ApplyResult> ProposePut(ReadOnlySpan<byte> request, in AuthCaller caller, in RequestOrigin origin)
    {
        if (!PutRequestView.TryParse(request, out PutRequestView put))
        {
            return Refused(EtcdError.MalformedRequest);
        }

        EtcdError error = KvRequestChecks.Put(put);
        return error == EtcdError.None
            ? _writes.PutAsync(put, request, caller, origin)
            : Refused(error);
    }

    /// <summary>Proposes an encoded <c>DeleteRangeRequest</c>, and completes when it is applied or has failed.</summary>
    /// <inheritdoc cref="WriteAdmission.ProposeAsync"/>
    public ValueTask<ApplyResult> DeleteRangeAsync(
        in Credentials credentials, in ReadOnlySequence<byte> request, in RequestOrigin origin)
    {
        using RequestBytes bytes = RequestBytes.Of(request);
        EtcdError error = _auth.Identify(credentials, out AuthCaller caller);
        return error == EtcdError.None ? ProposeDelete(bytes.Span, caller, origin) : Refused(error);
    }

    private ValueTask<ApplyResult> ProposeDelete(
        ReadOnlySpan<byte> request, in AuthCaller caller, in RequestOrigin origin)
    {
        if (!DeleteRangeRequestView.TryParse(request, out DeleteRangeRequestView delete))
        {
            return Refused(EtcdError.MalformedRequest);
        }

        EtcdError error = KvRequestChecks.DeleteRange(delete);
        RequestCost cost = RequestCost.Of(Store.Index, delete);
        return error == EtcdError.None
            ? _writes.ProposeAsync(InternalRequestKind.DeleteRange, request, caller, cost, origin)
            : Refused(error);
    }

    /// <summary>
    /// Runs an encoded <c>TxnRequest</c>. A read-only transaction is served like a range, and any other goes through
    /// the Raft log.
    /// </summary>
    /// <inheritdoc cref="WriteAdmission.ProposeAsync"/>
    public ValueTask<ApplyResult> TxnAsync(
        in Credentials credentials, in ReadOnlySequence<byte> request, long? started, in RequestOrigin origin)
    {
        RequestBytes bytes = RequestBytes.Of(request);
        if (!TxnRequestView.TryParse(bytes.Span, out TxnRequestView txn))
        {
            bytes.Dispose();
            return Refused(EtcdError.MalformedRequest);
        }

        using (txn)
        {
            EtcdError error = CheckTxn(txn, out TxnKind kind);
            if (error == EtcdError.None && kind != TxnKind.Write)
            {
                ValueTask<EtcdError> barrier = kind == TxnKind.LinearizableRead ? ReadBarrierAsync() : default;
                RequestCost cost = RequestCost.Of(Store.Index, txn, isWrite: false);
                long arrived = started ?? Durations.Now;
                return Reader.ReadApartAsync(barrier, bytes, credentials, arrived, origin, cost, null, isTxn: true);
            }

            using (bytes)
            {
                AuthCaller caller = default;
                error = error == EtcdError.None ? _auth.Identify(credentials, out caller) : error;
                return error == EtcdError.None ? ProposeTxn(txn, caller, origin) : Refused(error);
            }
        }
    }

    private EtcdError CheckTxn(in TxnRequestView request, out TxnKind kind)
    {
        kind = !TxnFacts.IsReadOnly(request) ? TxnKind.Write
            : TxnFacts.IsSerializable(request) ? TxnKind.SerializableRead
            : TxnKind.LinearizableRead;
        return KvRequestChecks.Txn(request, _maxTxnOps);
    }

    private ValueTask<ApplyResult> ProposeTxn(in TxnRequestView request, in AuthCaller caller, in RequestOrigin origin)
    {
        const InternalRequestKind Kind = InternalRequestKind.Txn;
        RequestCost cost = RequestCost.Of(Store.Index, request);
        return RevisionReads.In(request) is { } reads
            ? UnwrapAsync(_writes.ProposeAsync(Kind, reads.Request.Span, caller, cost, origin), reads)
            : _writes.ProposeAsync(Kind, request.Message, caller, cost, origin);
    }

    /// <summary>
    /// Compacts the history. A physical compaction completes only after the old revisions are durably removed.
    /// </summary>
    /// <param name="credentials">The caller's credentials.</param>
    /// <param name="request">The encoded <c>CompactionRequest</c>.</param>
    public ValueTask<ApplyResult> CompactAsync(in Credentials credentials, in ReadOnlySequence<byte> request)
    {
        using RequestBytes bytes = RequestBytes.Of(request);
        EtcdError error = _auth.RequireRoot(credentials, out AuthCaller caller);
        return error == EtcdError.None ? ProposeCompaction(bytes.Span, caller) : Refused(error);
    }

    private ValueTask<ApplyResult> ProposeCompaction(ReadOnlySpan<byte> request, in AuthCaller caller)
    {
        if (!CompactionRequestView.TryParse(request, out CompactionRequestView compaction))
        {
            return Refused(EtcdError.MalformedRequest);
        }

        ValueTask<ApplyResult> applied = _proposer.ProposeAsync(InternalRequestKind.Compaction, request, caller);
        return compaction.Physical ? WaitForRemovalAsync(applied) : applied;
    }

    /// <summary>Waits until a read of local state sees every write that was acknowledged before.</summary>
    public ValueTask<EtcdError> ReadBarrierAsync() => _raft.Reads.WaitAsync();

    /// <summary>Returns whether damaged pages leave a write or a transaction to another member.</summary>
    internal bool NeedsIntactMember(InternalRequestKind kind, ReadOnlySpan<byte> request) =>
        _membership.HasOtherVoters && DatabaseRules.NeedsDamagedPage(Store, kind, request);

    private static ValueTask<ApplyResult> Refused(EtcdError error) => new(ApplyResult.Failed(error));

    private EtcdError CheckRange(ReadOnlySpan<byte> request, out RangeRequestView range) =>
        !RangeRequestView.TryParse(request, out range) ? EtcdError.MalformedRequest
        : !range.Serializable && _membership.IsLocalLearner ? EtcdError.NotSupportedForLearner
        : KvRequestChecks.Range(range);

    private static async ValueTask<ApplyResult> UnwrapAsync(ValueTask<ApplyResult> applied, RevisionReads reads)
    {
        ApplyResult result = await applied;
        return result.Body is { } body ? result with { Body = reads.Unwrap(body) } : result;
    }

    private static async ValueTask<ApplyResult> WaitForRemovalAsync(ValueTask<ApplyResult> applied)
    {
        ApplyResult result = await applied;
        if (result is not { Error: EtcdError.None, Response: Task finished })
        {
            return result;
        }

        try
        {
            await finished;
        }
        catch (OperationCanceledException)
        {
            // A received snapshot replaced the database. The snapshot includes this compaction, and any unfinished part
            // of it is resumed there.
            return result;
        }
        catch (Exception)
        {
            // The database was closed or its disk failed. The member reports that itself and stops.
            return ApplyResult.Failed(EtcdError.Stopped);
        }

        return result;
    }
}
