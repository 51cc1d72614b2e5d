using Google.Protobuf;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Api;

/// <content>Ranges in parts, as etcd 3.7 has them.</content>
internal sealed partial class KvApi
{
    /// <summary>
    /// Reads a range in parts, so that neither side holds all of it in memory. Every part is read at the revision of
    /// the first one. Parts grow to at most 64 KiB, unless a single pair is larger.
    /// </summary>
    /// <param name="credentials">The caller's credentials.</param>
    /// <param name="request">The range, which must be in key order and have no filters.</param>
    /// <returns>
    /// The parts, whose bodies the caller must dispose. A part with a large pair is an outline and a
    /// <see cref="RangeRest"/>. Only the last part has a revision and the total count. An error ends the sequence.
    /// </returns>
    public async IAsyncEnumerable<ApplyResult> RangeStreamAsync(Credentials credentials, RangeRequest request)
    {
        AuthCaller caller = default;
        EtcdError error = CheckStream(request);
        error = error == EtcdError.None && !request.Serializable ? await ReadBarrierAsync() : error;
        error = error == EtcdError.None ? _auth.Identify(credentials, out caller) : error;
        if (error != EtcdError.None)
        {
            yield return ApplyResult.Failed(error);
            yield break;
        }

        var parts = new RangeParts(Store, request, Math.Min(_streamPartBytes, Reader.LargeBody));
        ApplyResult part;
        do
        {
            await DiskWait.LeaveServingThread();
            part = ReadPart(parts, caller);
            yield return part;
        }
        while (part.Error == EtcdError.None && !parts.IsDone);
    }

    private EtcdError CheckStream(RangeRequest request)
    {
        EtcdError error = CheckRange(request.ToByteArray(), out RangeRequestView view);
        bool isKeyOrder = request.SortTarget == RangeRequest.Types.SortTarget.Key && request.SortOrder != RangeRequest.Types.SortOrder.Descend;
        return error != EtcdError.None ? error
            : request.SortOrder != RangeRequest.Types.SortOrder.None && !isKeyOrder ? EtcdError.RangeStreamSorted
            : view.HasFilters ? EtcdError.RangeStreamFiltered
            : EtcdError.None;
    }

    private ApplyResult ReadPart(RangeParts parts, in AuthCaller caller)
    {
        long reading = Durations.Now;
        var body = new PooledBuffer();
        var large = new DeferredPairs(Store, inlineBytes: 0);
        EtcdError error = _auth.PermitOf(caller).Read(parts.Next.Key.Span, parts.Next.RangeEnd.Span);
        try
        {
            error = error == EtcdError.None ? parts.WriteNext(body, ref large) : error;
            error = error == EtcdError.None && _auth.IsStale(caller) ? EtcdError.AuthOldRevision : error;
        }
        catch (Storage.InvalidDatabaseException)
        {
            error = DamageError;
        }

        Durations.OnPart(reading, error);
        if (error != EtcdError.None)
        {
            large.Take()?.Dispose();
            body.Dispose();
            return ApplyResult.Failed(error);
        }

        return new(error, parts.IsDone ? parts.Revision : 0, body, large.Take());
    }
}
