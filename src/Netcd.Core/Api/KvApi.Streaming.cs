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
    /// <summary>Does the same, but a part with a large pair is an outline and a <see cref="RangeRest"/>.</summary>
    internal async IAsyncEnumerable<ApplyResult> DeferredRangeStreamAsync(Credentials credentials, RangeRequest request)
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
