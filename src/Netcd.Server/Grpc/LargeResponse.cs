using System.Buffers;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>
/// A large unary response, which is copied as the client reads it. It may take any time, but its progress does not
/// count while it is in the way, because a client that reads a trickle would otherwise block others for hours.
/// </summary>
internal sealed class LargeResponse : IMessagePieces, IDisposable
{
    private readonly RpcCall _call;
    private readonly ReadOnlyMemory<byte> _header;
    private readonly ILargeBody _rest;
    private readonly StallTimer _timer;
    private PooledBuffer? _start;
    private bool _hasStarted;
    private volatile bool _isInTheWay;

    /// <summary>Starts the checks. The caller keeps owning the parts.</summary>
    /// <param name="call">The call to end if its client is too slow.</param>
    /// <param name="header">The encoded header.</param>
    /// <param name="start">The part of the body that is already encoded, if any.</param>
    /// <param name="rest">The prepared remainder.</param>
    /// <param name="clock">The source of the timer.</param>
    public LargeResponse(
        RpcCall call, ReadOnlyMemory<byte> header, PooledBuffer? start, ILargeBody rest, TimeProvider clock)
    {
        (_call, _header, _start, _rest) = (call, header, start, rest);
        Size = header.Length + (start?.Length ?? 0) + rest.Size;
        _timer = new StallTimer(clock, () => _isInTheWay = rest.IsInTheWay(), End);
    }

    /// <summary>The size of the whole message in bytes.</summary>
    public long Size { get; }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Summary { get; init; }

    /// <inheritdoc/>
    public bool MayPause => true;

    /// <inheritdoc/>
    public void WriteNext(IBufferWriter<byte> output)
    {
        if (!_isInTheWay)
        {
            _timer.OnProgress();
        }

        int room = _call.SendRoom;
        if (!_hasStarted)
        {
            _hasStarted = true;
            output.Write(_header.Span);
            if (_start is { Length: > 0 and int length })
            {
                _start.Written.CopyTo(output.GetSpan(length));
                output.Advance(length);
                room = 0;
            }

            _start?.Dispose();
            _start = null;
        }

        if (room > 0)
        {
            _rest.WriteNext(output, room);
        }
    }

    /// <inheritdoc cref="StallTimer.Dispose"/>
    public void Dispose() => _timer.Dispose();

    private void End()
    {
        // etcd's Go client repeats a canceled call, which is right only for a read.
        _call.Abort(
            _rest.IsOfWrite ? RpcStatusCode.Internal : RpcStatusCode.Canceled,
            "etcdserver: the client reads a large response too slowly");

        // The handler may be waiting for a connection that never drains.
        _rest.Dispose();
    }
}
