using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Writes the pairs of one response. Once the response is large, it writes placeholders instead, and keeps the
/// revisions in a <see cref="RangeRest"/> that copies them as the client reads. Pass this struct by reference.
/// </summary>
/// <param name="store">The store that has the pairs.</param>
/// <param name="inlineBytes">The size up to which pairs are copied, or <see cref="Never"/>.</param>
internal struct DeferredPairs(MvccStore store, int inlineBytes)
{
    /// <summary>The size for a response that is always copied whole.</summary>
    public const int Never = int.MaxValue;

    private RangeRest? _rest;

    /// <inheritdoc cref="RangeRest.IsTooLarge"/>
    public readonly bool IsTooLarge => _rest is { IsTooLarge: true };

    /// <summary>Writes the fields of a range that follow its header.</summary>
    /// <returns>False if a compaction pruned the index in the meantime.</returns>
    public bool TryWriteRange(
        in ReadState state, in RangeRequestView request, PooledBuffer body, RangeScan? scan = null)
    {
        if (IsTooLarge)
        {
            return true;
        }

        var pairs = default(RangePairs);
        try
        {
            if (!pairs.TryList(state, request, scan: scan))
            {
                return false;
            }

            // A long sort would stall the apply loop, so it is deferred too.
            var order = new RangeOrder(request);
            if (inlineBytes == Never || (!pairs.IsBatched && pairs.Listed <= RequestCost.MaxLightKeys))
            {
                pairs.Arrange(state, order);
                Write(state, ref pairs, body);
            }
            else
            {
                Defer(state, ref pairs, order, body);
            }

            return true;
        }
        finally
        {
            pairs.Dispose();
        }
    }

    /// <summary>Writes the pairs that the current transaction replaced or deleted, and takes over their list.</summary>
    public void WritePrevious(in ReadState state, int field, ref RevisionList revisions, PooledBuffer body)
    {
        var pairs = new RangePairs(field, revisions, store.AppliedRevision);
        revisions = default;
        try
        {
            Write(state, ref pairs, body);
        }
        finally
        {
            pairs.Dispose();
        }
    }

    /// <summary>Ends the response. The caller must dispose the result, which is null if nothing was deferred.</summary>
    public RangeRest? Take()
    {
        (RangeRest? rest, _rest) = (_rest, null);
        return rest;
    }

    /// <summary>Takes over a list, and writes its placeholder.</summary>
    public void Defer(in ReadState state, ref RangePairs pairs, in RangeOrder order, PooledBuffer body)
    {
        _rest ??= new RangeRest(store, new MvccView(state).Share());
        var writer = new ProtoWriter(body.GetSpan(16));
        writer.RequiredVarintField(ResponseLayout.PlaceholderField, (ulong)_rest.Add(ref pairs, order));
        body.Advance(writer.Written);
    }

    private void Write(in ReadState state, ref RangePairs pairs, PooledBuffer body)
    {
        if (inlineBytes == Never || pairs.Listed == 0)
        {
            pairs.WriteTo(state, body);
        }
        else if (!pairs.WriteNext(state, body, inlineBytes - body.Length, mayExceed: false))
        {
            Defer(state, ref pairs, default, body);
        }
    }
}
