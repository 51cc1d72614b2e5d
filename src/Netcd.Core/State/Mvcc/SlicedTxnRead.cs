using Netcd.Primitives;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Does the work of <see cref="TxnRead"/> in short steps, between which the store may change. All steps read one
/// published state, and they start again if a compaction passes a revision that they read. Not thread-safe.
/// </summary>
internal sealed class SlicedTxnRead : IDisposable
{
    private const int CompareField = 1;

    private readonly MvccStore _store;
    private readonly List<byte[]> _compares;
    private readonly List<byte[]> _success;
    private readonly List<byte[]> _failure;
    private PooledBuffer? _body = new();
    private DeferredPairs _pairs;
    private IEnumerator<bool>? _attempt;
    private (EtcdError Error, long Revision)? _outcome;

    /// <summary>Copies a read-only transaction.</summary>
    /// <param name="store">The store to read.</param>
    /// <param name="request">The transaction.</param>
    /// <param name="inlineBytes">The size beyond which the response refers to pairs instead of copying them.</param>
    public SlicedTxnRead(MvccStore store, in TxnRequestView request, int inlineBytes)
    {
        (_store, _pairs) = (store, new DeferredPairs(store, inlineBytes));
        (_compares, _success, _failure) = (ComparesOf(request), RangesOf(request.Success), RangesOf(request.Failure));
    }

    /// <summary>Does one step, and returns false after the last one.</summary>
    public bool Continue()
    {
        bool hasMore = (_attempt ??= Attempt()).MoveNext();
        if (hasMore && !_attempt.Current)
        {
            Discard();
        }

        return hasMore;
    }

    /// <summary>Returns the result after the last step. The caller must dispose it.</summary>
    public KvResult TakeResult()
    {
        Invariant.That(_outcome is not null, "a transaction is answered before its last step");
        (PooledBuffer? body, _body) = (_body, null);
        return new KvResult(_outcome.Value.Error, _outcome.Value.Revision, body) { Rest = _pairs.Take() };
    }

    public void Dispose()
    {
        Discard();
        _body?.Dispose();
        _body = null;
    }

    private static List<byte[]> ComparesOf(in TxnRequestView request)
    {
        List<byte[]> compares = [];
        for (var reader = new ProtoReader(request.Message); reader.Next();)
        {
            if (reader.Field == CompareField)
            {
                compares.Add(reader.Bytes().ToArray());
            }
            else
            {
                reader.Skip();
            }
        }

        return compares;
    }

    private static List<byte[]> RangesOf(RequestOpEnumerator operations)
    {
        List<byte[]> ranges = [];
        foreach (RequestOpView operation in operations)
        {
            ranges.Add(operation.Body.ToArray());
        }

        return ranges;
    }

    private static CompareView CompareOf(byte[] message) =>
        CompareView.TryParse(message, out CompareView compare) ? compare : default;

    private static RangeRequestView RangeOf(byte[] message) =>
        RangeRequestView.TryParse(message, out RangeRequestView range) ? range : default;

    /// <returns>After each step, false if a compaction has spoiled this attempt.</returns>
    private IEnumerator<bool> Attempt()
    {
        MvccView view = _store.AcquireView();
        try
        {
            bool? holds = true;
            int reads = 0;
            for (; holds == true && reads < _compares.Count; reads++)
            {
                TxnCompares.Progress progress = default;
                do
                {
                    holds = TxnCompares.Continue(view.State, CompareOf(_compares[reads]), ref progress);
                    yield return view.State.Index.IsReliable(view.Revision);
                }
                while (holds is null);
            }

            List<byte[]> ranges = holds == true ? _success : _failure;
            EtcdError error = ranges.Select(range => TxnRead.CheckRevision(view.State, RangeOf(range).Revision))
                .FirstOrDefault(static error => error != EtcdError.None, EtcdError.None);
            TxnRead.WriteSucceeded(_body!, holds == true);
            for (int i = 0; error == EtcdError.None && !_pairs.IsTooLarge && i < ranges.Count; i++, reads++)
            {
                using var scan = new RangeScan(_store, view.Share(), RangeOf(ranges[i]));
                while (scan.Continue())
                {
                    yield return true;
                }

                yield return TxnRead.TryWriteRange(view.State, RangeOf(ranges[i]), _body!, ref _pairs, scan);
            }

            _store.Metrics.CountTxn(reads, changes: 0);
            _outcome = (error, view.Revision);
        }
        finally
        {
            view.Release();
        }
    }

    private void Discard()
    {
        _attempt?.Dispose();
        _attempt = null;
        _pairs.Take()?.Dispose();
        _body?.Truncate(0);
    }
}
