using Netcd.Core.Scheduling;

namespace Netcd.Server.Uploads;

/// <summary>
/// The memory of a large request. If the request stalls while others wait for that memory, it is ended. Thread-safe.
/// </summary>
internal sealed class UploadReservation : IDisposable
{
    // A client that sends a byte now and then must not hold the memory forever.
    private const int MinProgressBytes = 16 << 10;

    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly ResourcePool.Reservation _memory;
    private readonly Func<long> _buffered;
    private readonly Action _abort;
    private readonly ITimer _timer;
    private long _lastBuffered;
    private bool _isDisposed;

    /// <summary>Takes over a reservation and starts to watch its request.</summary>
    /// <param name="memory">The reservation.</param>
    /// <param name="buffered">Returns the bytes of the request that have arrived and are not yet consumed.</param>
    /// <param name="abort">Ends the request.</param>
    public UploadReservation(ResourcePool.Reservation memory, Func<long> buffered, Action abort)
    {
        (_memory, _buffered, _abort, _lastBuffered) = (memory, buffered, abort, buffered());
        _timer = memory.Clock.CreateTimer(_ => Check(), null, StallTimeout, StallTimeout);
    }

    /// <summary>Releases the memory. No check runs afterward, so the request's object may serve another one.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        _memory.Dispose();
        lock (_lock)
        {
            _isDisposed = true;
        }
    }

    private void Check()
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            (long before, _lastBuffered) = (_lastBuffered, _buffered());
            if (_lastBuffered - before is >= 0 and < MinProgressBytes && _memory.IsContended)
            {
                _abort();
            }
        }
    }
}
