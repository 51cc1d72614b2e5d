using System.Buffers;
using Netcd.Core.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>
/// A large key-value response, which is copied from storage as the client reads it. It moves to the newest state of the
/// store every second, so a slow client holds neither old pages nor a copy of its response.
/// </summary>
internal sealed class LargeResponse : IMessagePieces, IDisposable
{
    private const int PieceBytes = 64 << 10;

    // A call ends after this many checks in which it holds compacted data, or holds scarce memory without reading.
    private const int MaxChecks = 60;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ReadOnlyMemory<byte> _header;
    private readonly PooledBuffer _start;
    private readonly RangeRest _rest;
    private readonly ITimer _timer;
    private RpcCall? _call;
    private bool _hasStarted;
    private int _outdatedChecks;
    private int _idleChecks;

    /// <summary>Starts the checks. The caller keeps owning the parts.</summary>
    /// <param name="call">The call to end if its client is too slow.</param>
    /// <param name="header">The encoded header.</param>
    /// <param name="start">The part of the body that is already encoded.</param>
    /// <param name="rest">The prepared remainder.</param>
    /// <param name="clock">The source of the timer.</param>
    public LargeResponse(
        RpcCall call, ReadOnlyMemory<byte> header, PooledBuffer start, RangeRest rest, TimeProvider clock)
    {
        (_call, _header, _start, _rest) = (call, header, start, rest);
        Size = header.Length + start.Length + rest.Size;
        _timer = clock.CreateTimer(static state => ((LargeResponse)state!).Check(), this, CheckInterval, CheckInterval);
    }

    /// <summary>The size of the whole message in bytes.</summary>
    public long Size { get; }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Summary { get; init; }

    /// <inheritdoc/>
    public void WriteNext(IBufferWriter<byte> output)
    {
        Volatile.Write(ref _idleChecks, 0);
        if (_hasStarted)
        {
            _rest.WriteNext(output, PieceBytes);
            return;
        }

        _hasStarted = true;
        output.Write(_header.Span);
        _start.Written.CopyTo(output.GetSpan(_start.Length));
        output.Advance(_start.Length);
        _start.Dispose();
    }

    /// <summary>Stops the checks. None is running afterward, so the call's object may serve another call.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        lock (_lock)
        {
            _call = null;
        }
    }

    private void Check()
    {
        lock (_lock)
        {
            _outdatedChecks = _rest.TryMoveToNewestState() ? 0 : _outdatedChecks + 1;
            bool blocksOthers = Interlocked.Increment(ref _idleChecks) > MaxChecks && _rest.Memory?.IsContended == true;
            if (_outdatedChecks > MaxChecks || blocksOthers)
            {
                // etcd's Go client repeats a canceled call, which is right only for a read.
                _call?.Abort(
                    _rest.IsOfWrite ? RpcStatusCode.Internal : RpcStatusCode.Canceled,
                    "etcdserver: the client reads a large response too slowly");

                // The handler may be waiting for a connection that never drains.
                _rest.Dispose();
            }
        }
    }
}
