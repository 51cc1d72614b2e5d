using Netcd.Core.Scheduling;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>The memory of a large request. If the call stalls while others wait for that memory, it is ended.</summary>
internal sealed class UploadReservation : IDisposable
{
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly ResourcePool.Reservation _memory;
    private readonly ITimer _timer;
    private RpcCall? _call;
    private int _received;

    public UploadReservation(RpcCall call, ResourcePool.Reservation memory, TimeProvider clock)
    {
        (_call, _memory, _received) = (call, memory, call.BufferedRequestBytes);
        _timer = clock.CreateTimer(static self => ((UploadReservation)self!).Check(), this, StallTimeout, StallTimeout);
    }

    /// <summary>Releases the memory. No check runs afterward, so the call's object may serve another call.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        _memory.Dispose();
        lock (_lock)
        {
            _call = null;
        }
    }

    private void Check()
    {
        lock (_lock)
        {
            (int before, _received) = (_received, _call?.BufferedRequestBytes ?? 0);
            if (_received == before && _memory.IsContended)
            {
                _call?.Abort(RpcStatusCode.Canceled, "etcdserver: a large request has stalled while others wait");
            }
        }
    }
}
