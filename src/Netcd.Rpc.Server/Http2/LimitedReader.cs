using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Netcd.Rpc.Http;

namespace Netcd.Rpc.Http2;

/// <summary>A request body with a size limit.</summary>
internal sealed class LimitedReader(PipeReader inner, Http2Stream stream) : PipeReader
{
    private long _taken;
    private long _seen;
    private SequencePosition _start;
    private System.Buffers.ReadOnlySequence<byte> _buffer;

    /// <summary>Most bytes of the whole body; null for no limit.</summary>
    public long? Limit { get; set; }

    public override bool TryRead(out ReadResult result) => inner.TryRead(out result) && Check(result);

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        // A handler that keeps reading a large body has had its chance to hold it back.
        if (stream.Upload == UploadState.Undecided && _seen > HttpExchange.SmallBody)
        {
            stream.Connection.AdmitUpload(stream);
        }

        // The inner reader ignores tokens: it ends when the client disconnects.
        ReadResult result = await inner.ReadAsync(CancellationToken.None);
        Check(result);
        return result;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _taken += _buffer.Slice(_start, consumed).Length;

        // An idle stream keeps this object, which must not keep the body alive.
        (_buffer, _start) = (default, default);
        inner.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    private bool Check(in ReadResult result)
    {
        _buffer = result.Buffer;
        _start = _buffer.Start;
        _seen = _taken + _buffer.Length;
        return _seen <= Limit.GetValueOrDefault(long.MaxValue)
            ? true
            : throw new BadHttpRequestException("Request body too large.", StatusCodes.Status413PayloadTooLarge);
    }
}
