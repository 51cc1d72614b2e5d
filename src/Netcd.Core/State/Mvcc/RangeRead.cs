using System.Buffers;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// A range read whose keys were found in one published state. The pairs stay in storage until <see cref="WriteBody"/>
/// or <see cref="WriteNext"/> copies them. Dispose it promptly, because it prevents pages from being reused.
/// </summary>
internal ref struct RangeRead : IDisposable
{
    private readonly MvccStore _store;
    private MvccView? _view;
    private RangePairs _pairs;

    /// <remarks>
    /// With a finished <c>scan</c>, filters and sorting are left to <see cref="Defer"/>.
    /// </remarks>
    internal RangeRead(
        MvccStore store, scoped in RangeRequestView request, bool countsAll = true, RangeScan? scan = null)
    {
        Invariant.That(scan is not { IsOvertaken: true }, "a range is answered from a scan without a result");
        _store = store;
        RangeOrder order = scan is null || RangeOrder.IsKeyOrder(request) ? new(request) : default;
        while (true)
        {
            _view = scan?.View.Share() ?? store.AcquireView();
            Revision = _view.Revision;
            Error = _view.State.Check(request.Revision);
            try
            {
                if (Error != EtcdError.None)
                {
                    return;
                }

                if (_pairs.TryList(_view.State, request, countsAll, scan))
                {
                    _pairs.Arrange(_view.State, order);
                    return;
                }
            }
            catch
            {
                Dispose();
                throw;
            }

            _pairs.Dispose();
            _view.Release();
        }
    }

    /// <summary>The error if the requested revision is compacted or in the future.</summary>
    public EtcdError Error { get; }

    /// <summary>Store revision at the time of the read, for the response header.</summary>
    public long Revision { get; }

    /// <inheritdoc cref="RangePairs.Count"/>
    internal readonly long Count => _pairs.Count;

    /// <inheritdoc cref="RangePairs.HasMore"/>
    internal readonly bool HasMore => _pairs.HasMore;

    /// <inheritdoc cref="RangePairs.WritePart"/>
    internal (int Count, byte[] LastKey) WritePart(PooledBuffer output, int limit, ref DeferredPairs large) =>
        _pairs.WritePart(_view!.State, output, limit, ref large);

    /// <summary>Writes the fields that fit into a limit, and returns true if none is left.</summary>
    internal bool TryWriteAll(IBufferWriter<byte> output, int limit) =>
        !_pairs.IsBatched && _pairs.WriteNext(_view!.State, output, limit, mayExceed: false);

    /// <summary>Writes the fields of <c>RangeResponse</c> that follow the header: kvs, more, count.</summary>
    public void WriteBody(IBufferWriter<byte> output) => _pairs.WriteTo(_view!.State, output);

    /// <summary>Writes the next whole fields of the response.</summary>
    /// <param name="output">The destination.</param>
    /// <param name="limit">The maximum number of bytes to write, unless a single field is larger.</param>
    /// <returns>True if the last field was written. Otherwise, <see cref="DetachRest"/> provides the rest.</returns>
    public bool WriteNext(IBufferWriter<byte> output, int limit) => _pairs.WriteNext(_view!.State, output, limit);

    /// <summary>
    /// Ends this read and returns the unwritten remainder, which other threads can write. The caller must dispose it.
    /// </summary>
    public RangeRest DetachRest()
    {
        RangeRest rest = Defer(default);
        try
        {
            rest.Prepare([], isTxn: false);
            return rest;
        }
        catch
        {
            rest.Dispose();
            throw;
        }
    }

    /// <summary>Does the same as <see cref="DetachRest"/>, but the caller must prepare the result.</summary>
    /// <param name="order">The order that is still to be applied.</param>
    internal RangeRest Defer(in RangeOrder order)
    {
        var rest = new RangeRest(_store, _view!);
        rest.Add(ref _pairs, order);
        _view = null;
        return rest;
    }

    /// <summary>Releases the state.</summary>
    public void Dispose()
    {
        _pairs.Dispose();
        _view?.Release();
        _view = null;
    }
}
