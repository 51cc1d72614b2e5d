using System.Diagnostics.CodeAnalysis;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Serves the most common range, which gets the current value of one key, without the lists that a
/// <see cref="RangeRead"/> needs. Thread-safe.
/// </summary>
internal static class SingleKeyRead
{
    private const int PairsField = 2;

    /// <summary>Encodes the fields of <c>RangeResponse</c> that follow the header.</summary>
    /// <param name="store">The store to read.</param>
    /// <param name="request">Any range request.</param>
    /// <param name="capacity">The initial size of the body.</param>
    /// <param name="maxBytes">The size of the largest pair that is copied.</param>
    /// <param name="body">The fields. The caller must dispose it.</param>
    /// <param name="revision">The store revision at the time of the read.</param>
    /// <returns>False if the request needs a <see cref="RangeRead"/>. It has not been counted then.</returns>
    public static bool TryRun(
        MvccStore store, in RangeRequestView request, int capacity, int maxBytes,
        [NotNullWhen(true)] out PooledBuffer? body, out long revision)
    {
        (body, revision) = (null, 0);
        if (!request.RangeEnd.IsEmpty || request.Revision > 0 || request.KeysOnly || request.CountOnly
            || !RangeOrder.IsKeyOrder(request))
        {
            return false;
        }

        MvccView view = store.AcquireView();
        try
        {
            revision = view.Revision;
            KeyAt key = view.State.Index.Find(request.Key, revision);
            if (!view.State.Index.IsReliable(revision))
            {
                return false;
            }

            var position = new LeafPosition { IsForOneKey = true };
            ReadOnlySpan<byte> pair = key.Exists ? view.State.Pair(key.Revision, ref position) : default;
            if (pair.Length > maxBytes)
            {
                return false;
            }

            body = new PooledBuffer(capacity);
            if (key.Exists)
            {
                var writer = new ProtoWriter(body.GetSpan(ProtoSize.Message(PairsField, pair.Length)));
                writer.Message(PairsField, pair);
                body.Advance(writer.Written);
                RangePairs.WriteTail(body, more: false, count: 1);
            }

            store.Metrics.CountTxn(ranges: 1, changes: 0);
            return true;
        }
        finally
        {
            view.Release();
        }
    }
}
