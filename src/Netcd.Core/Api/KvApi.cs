using System.Buffers;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Netcd.Core.Apply;
using Netcd.Core.Auth;
using Netcd.Core.Consensus;
using Netcd.Core.Leases;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Core.Requests;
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
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class KvApi : KvRequests
{
    // A range with a limit up to this size takes a fraction of a millisecond, so it can run on the connection's thread.
    private const int MaxShortRange = 256;

    // Most single keys fit without growing the buffer. Their response then also needs an array of another size, which
    // matters because the shared pool gives a thread only one array of each size without taking a lock.
    private const int UsualBody = 8 << 10;

    // A larger response is streamed to the client instead of being buffered whole.
    private const int LargeBody = 256 << 10;

    private readonly AuthApi _auth;
    private readonly Proposer _proposer;
    private readonly RaftLoop _raft;
    private readonly ClusterMembership _membership;
    private readonly Lessor _lessor;
    private readonly int _maxTxnOps;
    private readonly int _streamPartBytes;

    /// <summary>
    /// Creates the API for one member. <paramref name="maxRequestBytes"/> also sets the target size of the parts of a
    /// streamed range.
    /// </summary>
    [Obsolete("Use EtcdMember.Kv. The proposer checks the quota, so quota and alarm are not used.")]
    public KvApi(AuthApi auth, Proposer proposer, RaftLoop raft, ClusterMembership membership, MvccStore store, Lessor lessor, SpaceQuota quota, SpaceAlarm alarm, int maxTxnOps, int maxRequestBytes)
        : this(auth, proposer, raft, membership, store, lessor, maxTxnOps, maxRequestBytes)
    {
    }

    internal KvApi(
        AuthApi auth, Proposer proposer, RaftLoop raft, ClusterMembership membership, MvccStore store, Lessor lessor,
        int maxTxnOps, int maxRequestBytes)
    {
        _auth = auth;
        _proposer = proposer;
        _raft = raft;
        _membership = membership;
        Store = store;
        _lessor = lessor;
        _maxTxnOps = maxTxnOps;
        _streamPartBytes = maxRequestBytes;
    }

    /// <inheritdoc/>
    public override MvccStore Store { get; }

    /// <summary>Records the duration of reads.</summary>
    public required RequestDurations Durations { get; init; }

    /// <summary>
    /// Limits the number of concurrent large ranges, to leave CPU time for other requests. Null means no limit.
    /// </summary>
    internal SemaphoreSlim? Scans { get; init; }

    /// <summary>Reads a key or a range of keys.</summary>
    /// <param name="credentials">The caller's credentials.</param>
    /// <param name="request">The encoded <c>RangeRequest</c>.</param>
    /// <param name="started">The timestamp at which the request arrived, or null for now.</param>
    /// <returns>
    /// A result whose body is the start of the response. If more follows, its response is a <see cref="RangeRest"/>.
    /// </returns>
    public ValueTask<ApplyResult> RangeAsync(in Credentials credentials, in ReadOnlySequence<byte> request, long? started = null)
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
        bool isShort = range.RangeEnd.IsEmpty || range.Limit is > 0 and <= MaxShortRange;
        if (!barrier.IsCompletedSuccessfully || !isShort)
        {
            return RangeLaterAsync(barrier, isShort, bytes, credentials, arrived);
        }

        using (bytes)
        {
            return new(ReadRange(range, credentials, barrier.Result, arrived, arrived));
        }
    }

    /// <summary>Proposes a put and completes when it is applied or has failed.</summary>
    /// <param name="credentials">The caller's credentials.</param>
    /// <param name="request">The encoded <c>PutRequest</c>.</param>
    public ValueTask<ApplyResult> PutAsync(in Credentials credentials, in ReadOnlySequence<byte> request)
    {
        using RequestBytes bytes = RequestBytes.Of(request);
        EtcdError error = _auth.Identify(credentials, out AuthCaller caller);
        return error == EtcdError.None ? PutAsync(bytes.Span, caller) : Refused(error);
    }

    /// <inheritdoc/>
    public override ValueTask<ApplyResult> PutAsync(ReadOnlySpan<byte> request, in AuthCaller caller = default)
    {
        if (!PutRequestView.TryParse(request, out PutRequestView put))
        {
            return Refused(EtcdError.MalformedRequest);
        }

        EtcdError error = KvRequestChecks.Put(put);
        return error == EtcdError.None ? _proposer.ProposeAsync(InternalRequestKind.Put, request, caller) : Refused(error);
    }

    /// <summary>Proposes the deletion of a key or range and completes when it is applied or has failed.</summary>
    /// <param name="credentials">The caller's credentials.</param>
    /// <param name="request">The encoded <c>DeleteRangeRequest</c>.</param>
    public ValueTask<ApplyResult> DeleteRangeAsync(in Credentials credentials, in ReadOnlySequence<byte> request)
    {
        using RequestBytes bytes = RequestBytes.Of(request);
        EtcdError error = _auth.Identify(credentials, out AuthCaller caller);
        return error == EtcdError.None ? DeleteRangeAsync(bytes.Span, caller) : Refused(error);
    }

    /// <inheritdoc/>
    public override ValueTask<ApplyResult> DeleteRangeAsync(ReadOnlySpan<byte> request, in AuthCaller caller = default)
    {
        if (!DeleteRangeRequestView.TryParse(request, out DeleteRangeRequestView delete))
        {
            return Refused(EtcdError.MalformedRequest);
        }

        EtcdError error = KvRequestChecks.DeleteRange(delete);
        return error == EtcdError.None ? _proposer.ProposeAsync(InternalRequestKind.DeleteRange, request, caller) : Refused(error);
    }

    /// <summary>
    /// Runs a transaction. A read-only transaction is served like a range, and any other goes through the Raft log.
    /// </summary>
    /// <param name="credentials">The caller's credentials.</param>
    /// <param name="request">The encoded <c>TxnRequest</c>.</param>
    /// <param name="started">The timestamp at which the request arrived, or null for now.</param>
    public ValueTask<ApplyResult> TxnAsync(in Credentials credentials, in ReadOnlySequence<byte> request, long? started = null)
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
                return ReadTxnAsync(kind, bytes, credentials, started ?? Durations.Now);
            }

            using (bytes)
            {
                AuthCaller caller = default;
                error = error == EtcdError.None ? _auth.Identify(credentials, out caller) : error;
                return error == EtcdError.None ? TxnAsync(txn, caller) : Refused(error);
            }
        }
    }

    /// <inheritdoc/>
    public override EtcdError CheckTxn(in TxnRequestView request, out TxnKind kind)
    {
        kind = !TxnFacts.IsReadOnly(request) ? TxnKind.Write
            : TxnFacts.IsSerializable(request) ? TxnKind.SerializableRead
            : TxnKind.LinearizableRead;
        return KvRequestChecks.Txn(request, _maxTxnOps);
    }

    /// <inheritdoc/>
    public override ValueTask<ApplyResult> TxnAsync(in TxnRequestView request, in AuthCaller caller = default) =>
        RevisionReads.In(request) is { } reads
            ? UnwrapAsync(_proposer.ProposeAsync(InternalRequestKind.Txn, reads.Request.Span, caller), reads)
            : _proposer.ProposeAsync(InternalRequestKind.Txn, request.Message, caller);

    /// <summary>
    /// Compacts the history. A physical compaction completes only after the old revisions are durably removed.
    /// </summary>
    /// <param name="credentials">The caller's credentials.</param>
    /// <param name="request">The encoded <c>CompactionRequest</c>.</param>
    public ValueTask<ApplyResult> CompactAsync(in Credentials credentials, in ReadOnlySequence<byte> request)
    {
        using RequestBytes bytes = RequestBytes.Of(request);
        EtcdError error = _auth.RequireRoot(credentials, out AuthCaller caller);
        return error == EtcdError.None ? CompactAsync(bytes.Span, caller) : Refused(error);
    }

    /// <inheritdoc/>
    public override ValueTask<ApplyResult> CompactAsync(ReadOnlySpan<byte> request, in AuthCaller caller = default)
    {
        if (!CompactionRequestView.TryParse(request, out CompactionRequestView compaction))
        {
            return Refused(EtcdError.MalformedRequest);
        }

        ValueTask<ApplyResult> applied = _proposer.ProposeAsync(InternalRequestKind.Compaction, request, caller);
        return compaction.Physical ? WaitForRemovalAsync(applied) : applied;
    }

    /// <inheritdoc/>
    public override ValueTask<EtcdError> ReadBarrierAsync() => _raft.Reads.WaitAsync();

    private static ValueTask<ApplyResult> Refused(EtcdError error) => new(ApplyResult.Failed(error));

    private EtcdError CheckRange(ReadOnlySpan<byte> request, out RangeRequestView range) =>
        !RangeRequestView.TryParse(request, out range) ? EtcdError.MalformedRequest
        : !range.Serializable && _membership.IsLocalLearner ? EtcdError.NotSupportedForLearner
        : KvRequestChecks.Range(range);

    /// <summary>
    /// Reads after the read barrier. A potentially long read moves to a pool thread, because it must block neither the
    /// connection's loop, which serves other calls, nor the loop that completed the barrier.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ApplyResult> RangeLaterAsync(ValueTask<EtcdError> barrier, bool isShort, RequestBytes bytes, Credentials credentials, long started)
    {
        using (bytes)
        {
            EtcdError error = await barrier;
            SemaphoreSlim? scans = isShort ? null : Scans;
            if (!isShort)
            {
                await (scans?.WaitAsync() ?? Task.CompletedTask);
                await Task.Yield();
            }

            try
            {
                RangeRequestView.TryParse(bytes.Span, out RangeRequestView range);
                return ReadRange(range, credentials, error, started, Durations.Now);
            }
            finally
            {
                scans?.Release();
            }
        }
    }

    private ApplyResult ReadRange(in RangeRequestView request, in Credentials credentials, EtcdError error, long started, long reading)
    {
        AuthCaller caller = default;
        error = error == EtcdError.None ? _auth.Identify(credentials, out caller) : error;
        ApplyResult result = error == EtcdError.None ? ReadIntactRange(request, caller) : ApplyResult.Failed(error);
        Durations.OnRange(started, reading, result);
        return result;
    }

    private ApplyResult ReadRange(in RangeRequestView request, in AuthCaller caller)
    {
        EtcdError error = _auth.PermitOf(caller).Read(request.Key, request.RangeEnd);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        using RangeRead read = Store.Range(request);
        error = _auth.IsStale(caller) ? EtcdError.AuthOldRevision : read.Error;
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error, read.Revision);
        }

        var body = new PooledBuffer(UsualBody);
        bool isWhole = read.WriteNext(body, LargeBody);
        return new(EtcdError.None, read.Revision, body, isWhole ? null : read.DetachRest());
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ApplyResult> ReadTxnAsync(TxnKind kind, RequestBytes bytes, Credentials credentials, long started)
    {
        using (bytes)
        {
            EtcdError error = kind == TxnKind.LinearizableRead ? await ReadBarrierAsync() : EtcdError.None;

            // Move to a pool thread, because the transaction may take long. See RangeLaterAsync.
            await Task.Yield();
            ApplyResult result =
                error == EtcdError.None ? ReadIntactTxn(bytes.Span, credentials) : ApplyResult.Failed(error);
            Durations.OnReadOnlyTxn(started, result.Error);
            return result;
        }
    }

    private ApplyResult ReadTxn(ReadOnlySpan<byte> request, in Credentials credentials)
    {
        TxnRequestView.TryParse(request, out TxnRequestView txn);
        using (txn)
        {
            EtcdError error = _auth.Identify(credentials, out AuthCaller caller);
            error = error == EtcdError.None ? RequestPermissions.Txn(_auth.PermitOf(caller), txn, _lessor) : error;
            if (error != EtcdError.None)
            {
                return ApplyResult.Failed(error);
            }

            KvResult result = Store.ReadTxn(txn);
            error = _auth.IsStale(caller) ? EtcdError.AuthOldRevision : result.Error;
            if (error != EtcdError.None)
            {
                result.Dispose();
                return ApplyResult.Failed(error, result.Revision);
            }

            return new(EtcdError.None, result.Revision, result.DetachBody());
        }
    }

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
