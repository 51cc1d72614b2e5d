using System.Runtime.CompilerServices;
using Netcd.Core.Auth;
using Netcd.Core.Leases;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Core.Requests;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Storage;

namespace Netcd.Core.Api;

/// <summary>
/// Runs validated ranges and read-only transactions. Permissions are checked after all waits, so that they reflect the
/// latest grants and revocations. Thread-safe.
/// </summary>
internal sealed class KvReader(
    AuthApi auth, MvccStore store, Lessor lessor, ClusterMembership membership, RequestDurations durations,
    RequestScheduler? scheduler)
{
    // Most single keys fit without growing the buffer. Their response then also needs an array of another size, which
    // matters because the shared pool gives a thread only one array of each size without taking a lock.
    private const int UsualBody = 8 << 10;

    // A larger response is streamed to the client instead of being buffered whole.
    private const int LargeBody = 256 << 10;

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
            RangeRequestView.TryParse(bytes.Span, out RangeRequestView range);
            return Range(range, credentials, error, started, durations.Now);
        }
    }

    /// <summary>
    /// Reads on another thread, because a long read must block neither the connection's loop, which serves other
    /// calls, nor the loop that completed the barrier. A heavy read first waits for memory and for its turn.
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
            Flow flow = default;
            if (error == EtcdError.None && cost.IsHeavy && scheduler is not null)
            {
                flow = origin.FlowOf(RequestCost.FirstKey(bytes.Span, isTxn));
                memory = await scheduler.Responses.ReserveAsync(origin, flow, cost.Memory, bytes.Span.Length);
                error = memory.Error;
            }
            else
            {
                await Task.Yield();
            }

            await (origin.WaitForReader() ?? Task.CompletedTask);
            await (scans?.WaitAsync() ?? Task.CompletedTask);
            try
            {
                error = memory is { Error: EtcdError.None } ? await scheduler!.Work.WaitAsync(origin, flow) : error;
                ApplyResult result = memory is not null && !isTxn && error == EtcdError.None
                    ? await RangeInSlicesAsync(bytes, credentials, started, origin, flow)
                    : Read(bytes.Span, credentials, error, started, origin, isTxn);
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

    /// <summary>Reads a range on this thread, unless <paramref name="error"/> says that its wait has failed.</summary>
    public ApplyResult Range(
        in RangeRequestView request, in Credentials credentials, EtcdError error, long started, long reading)
    {
        ApplyResult result = error == EtcdError.None
            ? Range(request, credentials, defers: false)
            : ApplyResult.Failed(error);
        durations.OnRange(started, reading, result);
        return result;
    }

    private async ValueTask<ApplyResult> RangeInSlicesAsync(
        RequestBytes bytes, Credentials credentials, long started, RequestOrigin origin, Flow flow)
    {
        long reading = durations.Now;
        RangeRequestView.TryParse(bytes.Span, out RangeRequestView range);
        ApplyResult result = Range(range, credentials, defers: true);
        result = result.Response is RangeRest rest ? await PrepareAsync(result, rest, origin, flow) : result;
        durations.OnRange(started, reading, result);
        return result;
    }

    private async ValueTask<ApplyResult> PrepareAsync(
        ApplyResult begun, RangeRest rest, RequestOrigin origin, Flow flow)
    {
        ApplyResult result = default;
        try
        {
            EtcdError error = await scheduler!.Work.RunInSlicesAsync(origin, flow, rest.ContinuePreparing);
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
        catch (InvalidDatabaseException)
        {
            return ApplyResult.Failed(DatabaseRules.DamageError(membership));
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
            int inlineBytes = origin.IsLocal ? DeferredPairs.Never : LargeBody;
            result = error == EtcdError.None ? Txn(request, credentials, inlineBytes) : ApplyResult.Failed(error);
        }
        catch (InvalidDatabaseException)
        {
            result = ApplyResult.Failed(DatabaseRules.DamageError(membership));
        }

        durations.OnReadOnlyTxn(started, result.Error);
        return result;
    }

    /// <remarks>With <c>defers</c>, a sorted or large result has a rest that the caller must prepare.</remarks>
    private ApplyResult Range(in RangeRequestView request, in Credentials credentials, bool defers)
    {
        EtcdError error = auth.Identify(credentials, out AuthCaller caller);
        try
        {
            return error == EtcdError.None ? Range(request, caller, defers) : ApplyResult.Failed(error);
        }
        catch (InvalidDatabaseException)
        {
            return ApplyResult.Failed(DatabaseRules.DamageError(membership));
        }
    }

    private ApplyResult Range(in RangeRequestView request, in AuthCaller caller, bool defers)
    {
        EtcdError error = auth.PermitOf(caller).Read(request.Key, request.RangeEnd);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        bool arranges = !defers || RangeOrder.IsKeyOrder(request);
        using RangeRead read = store.Range(request, arranges);
        error = auth.IsStale(caller) ? EtcdError.AuthOldRevision : read.Error;
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error, read.Revision);
        }

        var body = new PooledBuffer(UsualBody);
        RangeRest? rest = !arranges ? read.Defer(new RangeOrder(request))
            : read.WriteNext(body, LargeBody) ? null
            : defers ? read.Defer(default) : read.DetachRest();
        return new(EtcdError.None, read.Revision, body, rest);
    }

    private ApplyResult Txn(ReadOnlySpan<byte> request, in Credentials credentials, int inlineBytes)
    {
        TxnRequestView.TryParse(request, out TxnRequestView txn);
        using (txn)
        {
            EtcdError error = auth.Identify(credentials, out AuthCaller caller);
            error = error == EtcdError.None ? RequestPermissions.Txn(auth.PermitOf(caller), txn, lessor) : error;
            if (error != EtcdError.None)
            {
                return ApplyResult.Failed(error);
            }

            KvResult result = TxnRead.Run(store, txn, inlineBytes);
            error = auth.IsStale(caller) ? EtcdError.AuthOldRevision : result.Error;
            if (error != EtcdError.None)
            {
                result.Dispose();
                return ApplyResult.Failed(error, result.Revision);
            }

            return new(EtcdError.None, result.Revision, result.DetachBody(), result.Rest);
        }
    }
}
