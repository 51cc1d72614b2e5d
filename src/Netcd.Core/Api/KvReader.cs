using System.Runtime.CompilerServices;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Storage;

namespace Netcd.Core.Api;

/// <summary>
/// Runs validated ranges and read-only transactions. Permissions are checked when a read begins, after its waits,
/// and it fails if they change before its keys are found. Thread-safe.
/// <para>
/// A light read is first tried with the pages that are in memory. If it needs another, it begins again on a thread of
/// its own, so that it delays neither its connection nor the other reads behind the same barrier.
/// </para>
/// </summary>
internal sealed class KvReader(
    AuthApi auth, MvccStore store, Lessor lessor, ClusterMembership membership, RequestDurations durations,
    RequestScheduler scheduler)
{
    // Most single keys fit without growing the buffer. Their response then also needs an array of another size, which
    // matters because the shared pool gives a thread only one array of each size without taking a lock.
    private const int UsualBody = 8 << 10;

    // This many reads keep the queue of a fast disk busy.
    private const int MaxDiskReads = 64;

    // Each of them occupies a thread. Half of those are left for watches and long scans.
    private readonly SemaphoreSlim _diskReads =
        new(Math.Clamp(DiskWait.Threads?.MaxSubstitutes / 2 ?? MaxDiskReads, 1, MaxDiskReads));

    /// <summary>A larger response is streamed to the client instead of being buffered whole.</summary>
    public int LargeBody => scheduler.InlineResponseBytes;

    private ApplyResult Damaged => ApplyResult.Failed(DatabaseRules.DamageError(membership));

    /// <summary>Reads a small range after the barrier, once the client has room for the response.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ApplyResult> RangeLaterAsync(
        ValueTask<EtcdError> barrier, Task? reader, RequestBytes bytes, Credentials credentials, long started,
        RequestOrigin origin)
    {
        using (bytes)
        {
            EtcdError error = await barrier;
            await (reader ?? origin.WaitForReader() ?? Task.CompletedTask);
            return TryReadCached(bytes.Span, credentials, error, started, origin, isTxn: false)
                ?? await ReadFromDiskAsync(bytes, credentials, started, origin, isTxn: false);
        }
    }

    /// <summary>
    /// Reads on another thread, because a long read must block neither the connection's loop, which serves other
    /// calls, nor the loop that completed the barrier. A heavy read first waits for its turn, and for memory if
    /// it holds a long list.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ApplyResult> ReadApartAsync(
        ValueTask<EtcdError> barrier, RequestBytes bytes, Credentials credentials, long started, RequestOrigin origin,
        RequestCost cost, SemaphoreSlim? scans, bool isTxn = false)
    {
        using (bytes)
        {
            EtcdError error = await barrier;
            ResourcePool.Reservation? memory = null;
            bool isSliced = error == EtcdError.None && cost.IsHeavy;
            Flow flow = isSliced ? origin.FlowOf(RequestCost.FirstKey(bytes.Span, isTxn)) : default;
            if (isSliced && cost.Memory > 0)
            {
                memory = await scheduler.Responses.ReserveAsync(origin, flow, cost.Memory, bytes.Span.Length);
                error = memory.Error;
            }
            else if (!isSliced)
            {
                await Task.Yield();
            }

            await (origin.WaitForReader() ?? Task.CompletedTask);
            await (scans?.WaitAsync() ?? Task.CompletedTask);
            try
            {
                if (isSliced && error == EtcdError.None)
                {
                    error = await scheduler.Work.WaitAsync(origin, flow, requestBytes: bytes.Span.Length);
                }

                ApplyResult result = !isSliced || error != EtcdError.None
                    ? TryReadCached(bytes.Span, credentials, error, started, origin, isTxn)
                        ?? await ReadFromDiskAsync(bytes, credentials, started, origin, isTxn)
                    : await ReadInSlicesAsync(bytes, credentials, started, origin, flow, isTxn);
                if (result.Response is RangeRest rest)
                {
                    (rest.Memory, memory) = (memory, null);
                }

                return result;
            }
            finally
            {
                scans?.Release();
                memory?.Dispose();
            }
        }
    }

    /// <summary>Reads a light range whose waits are over, and disposes its bytes.</summary>
    public ValueTask<ApplyResult> RangeNowAsync(
        in RangeRequestView request, in RequestBytes bytes, in Credentials credentials, EtcdError error, long started,
        in RequestOrigin origin)
    {
        ApplyResult result;
        try
        {
            using (CachedReads.Require())
            {
                result = Range(request, credentials, error, started, started);
            }
        }
        catch (PageNotCachedException)
        {
            return RangeFromDiskAsync(bytes, credentials, started, origin);
        }

        bytes.Dispose();
        return new(result);
    }

    private async ValueTask<ApplyResult> RangeFromDiskAsync(
        RequestBytes bytes, Credentials credentials, long started, RequestOrigin origin)
    {
        using (bytes)
        {
            return await ReadFromDiskAsync(bytes, credentials, started, origin, isTxn: false);
        }
    }

    private ApplyResult? TryReadCached(
        ReadOnlySpan<byte> request, in Credentials credentials, EtcdError error, long started, in RequestOrigin origin,
        bool isTxn)
    {
        try
        {
            using (CachedReads.Require())
            {
                return Read(request, credentials, error, started, origin, isTxn);
            }
        }
        catch (PageNotCachedException)
        {
            return null;
        }
    }

    private async Task<ApplyResult> ReadFromDiskAsync(
        RequestBytes bytes, Credentials credentials, long started, RequestOrigin origin, bool isTxn)
    {
        await _diskReads.WaitAsync();
        try
        {
            await Task.Yield();
            EtcdError error = origin.IsGone ? EtcdError.RequestCanceled : EtcdError.None;
            return Read(bytes.Span, credentials, error, started, origin, isTxn);
        }
        finally
        {
            _diskReads.Release();
        }
    }

    /// <summary>Reads a range on this thread, unless <paramref name="error"/> says that its wait has failed.</summary>
    private ApplyResult Range(
        in RangeRequestView request, in Credentials credentials, EtcdError error, long started, long reading)
    {
        ApplyResult result;
        try
        {
            AuthCaller caller = default;
            error = error == EtcdError.None ? Authorize(request, credentials, out caller) : error;
            result = error == EtcdError.None ? LightRange(request, caller) : ApplyResult.Failed(error);
        }
        catch (InvalidDatabaseException)
        {
            result = Damaged;
        }

        durations.OnRange(started, reading, result);
        return result;
    }

    private int InlineBytesOf(in RequestOrigin origin) => origin.IsLocal ? DeferredPairs.Never : LargeBody;

    private async ValueTask<ApplyResult> ReadInSlicesAsync(
        RequestBytes bytes, Credentials credentials, long started, RequestOrigin origin, Flow flow, bool isTxn)
    {
        long reading = durations.Now;
        ApplyResult result;
        try
        {
            result = isTxn
                ? await TxnInSlicesAsync(bytes, credentials, origin, flow)
                : await RangeInSlicesAsync(bytes, credentials, origin, flow);
        }
        catch (InvalidDatabaseException)
        {
            result = Damaged;
        }

        if (isTxn)
        {
            durations.OnReadOnlyTxn(started, result.Error);
        }
        else
        {
            durations.OnRange(started, reading, result);
        }

        return result;
    }

    private async ValueTask<ApplyResult> RangeInSlicesAsync(
        RequestBytes bytes, Credentials credentials, RequestOrigin origin, Flow flow)
    {
        RangeRequestView.TryParse(bytes.Span, out RangeRequestView range);
        EtcdError error = Authorize(range, credentials, out AuthCaller caller);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        using var scan = RangeScan.Start(store, range);
        error = await scheduler.Work.RunInSlicesAsync(origin, flow, scan.Continue);
        RangeRequestView.TryParse(bytes.Span, out RangeRequestView scanned);
        ApplyResult result = error == EtcdError.None ? Range(scanned, caller, scan) : ApplyResult.Failed(error);
        return result.Response is RangeRest rest ? await PrepareAsync(result, rest, origin, flow) : result;
    }

    private async ValueTask<ApplyResult> TxnInSlicesAsync(
        RequestBytes bytes, Credentials credentials, RequestOrigin origin, Flow flow)
    {
        TxnRequestView.TryParse(bytes.Span, out TxnRequestView txn);
        EtcdError error = Authorize(txn, credentials, out AuthCaller caller);
        using SlicedTxnRead? read = error == EtcdError.None ? new(store, txn, InlineBytesOf(origin)) : null;
        txn.Dispose();
        error = read is null ? error : await scheduler.Work.RunInSlicesAsync(origin, flow, read.Continue);
        return error == EtcdError.None ? ResultOf(read!.TakeResult(), caller) : ApplyResult.Failed(error);
    }

    private async ValueTask<ApplyResult> PrepareAsync(
        ApplyResult begun, RangeRest rest, RequestOrigin origin, Flow flow)
    {
        ApplyResult result = default;
        try
        {
            EtcdError error = await scheduler.Work.RunInSlicesAsync(origin, flow, rest.ContinuePreparing);
            if (error != EtcdError.None)
            {
                return ApplyResult.Failed(error);
            }

            rest.Prepare([], isTxn: false);
            if (begun.Body!.Length + rest.Size > LargeBody)
            {
                return result = begun;
            }

            rest.WriteNext(begun.Body, int.MaxValue);
            return result = begun with { Response = null };
        }
        finally
        {
            if (result.Body is null)
            {
                rest.Dispose();
                begun.Body!.Dispose();
            }
        }
    }

    private ApplyResult Read(
        ReadOnlySpan<byte> request, in Credentials credentials, EtcdError error, long started, in RequestOrigin origin,
        bool isTxn)
    {
        if (!isTxn)
        {
            RangeRequestView.TryParse(request, out RangeRequestView range);
            return Range(range, credentials, error, started, durations.Now);
        }

        ApplyResult result;
        try
        {
            result = error == EtcdError.None ? Txn(request, credentials, origin) : ApplyResult.Failed(error);
        }
        catch (InvalidDatabaseException)
        {
            result = Damaged;
        }

        durations.OnReadOnlyTxn(started, result.Error);
        return result;
    }

    private EtcdError Authorize(in RangeRequestView request, in Credentials credentials, out AuthCaller caller)
    {
        EtcdError error = auth.Identify(credentials, out caller);
        return error == EtcdError.None ? auth.PermitOf(caller).Read(request.Key, request.RangeEnd) : error;
    }

    private EtcdError Authorize(in TxnRequestView request, in Credentials credentials, out AuthCaller caller)
    {
        EtcdError error = auth.Identify(credentials, out caller);
        return error == EtcdError.None ? RequestPermissions.Txn(auth.PermitOf(caller), request, lessor) : error;
    }

    private ApplyResult LightRange(in RangeRequestView request, in AuthCaller caller) =>
        SingleKeyRead.TryRun(store, request, UsualBody, LargeBody, out PooledBuffer? body, out long revision)
            ? ResultOf(new KvResult(EtcdError.None, revision, body), caller)
            : Range(request, caller, scan: null);

    /// <remarks>With a <c>scan</c>, a sorted or large result has a rest that the caller must prepare.</remarks>
    private ApplyResult Range(in RangeRequestView request, in AuthCaller caller, RangeScan? scan)
    {
        using var read = new RangeRead(store, request, scan: scan);
        EtcdError error = auth.IsStale(caller) ? EtcdError.AuthOldRevision : read.Error;
        PooledBuffer? body = error == EtcdError.None ? new(UsualBody) : null;
        try
        {
            RangeRest? rest = body is null ? null
                : scan is not null && !RangeOrder.IsKeyOrder(request) ? read.Defer(new RangeOrder(request))
                : read.TryWriteAll(body, LargeBody) ? null
                : scan is not null ? read.Defer(default) : read.DetachRest();

            // A range is counted last, because an attempt that needs the disk is repeated.
            store.Metrics.CountTxn(ranges: 1, changes: 0);
            return new(error, read.Revision, body, rest);
        }
        catch
        {
            body?.Dispose();
            throw;
        }
    }

    private ApplyResult Txn(ReadOnlySpan<byte> request, in Credentials credentials, in RequestOrigin origin)
    {
        TxnRequestView.TryParse(request, out TxnRequestView txn);
        using (txn)
        {
            EtcdError error = Authorize(txn, credentials, out AuthCaller caller);
            return error == EtcdError.None
                ? ResultOf(TxnRead.Run(store, txn, InlineBytesOf(origin)), caller)
                : ApplyResult.Failed(error);
        }
    }

    private ApplyResult ResultOf(in KvResult result, in AuthCaller caller)
    {
        EtcdError error = auth.IsStale(caller) ? EtcdError.AuthOldRevision : result.Error;
        if (error != EtcdError.None)
        {
            result.Dispose();
            return ApplyResult.Failed(error, result.Revision);
        }

        return new(EtcdError.None, result.Revision, result.DetachBody(), result.Rest);
    }
}
