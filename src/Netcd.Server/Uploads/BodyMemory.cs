using Microsoft.AspNetCore.Http;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Http;

namespace Netcd.Server.Uploads;

/// <summary>
/// The memory for the large body of a JSON or v2 request. If the request stalls while others wait for that memory, it
/// is aborted.
/// </summary>
internal sealed class BodyMemory(HttpExchange exchange, ResourcePool pool) : IDisposable
{
    // A body is buffered, decoded and encoded again.
    private const int Copies = 4;

    // Reading fails above this size, and a body of unknown length may reach it.
    private const long LargestBody = 16 << 20;

    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private ResourcePool.Reservation? _memory;
    private ITimer? _timer;
    private bool _hasProgressed;
    private bool _isDisposed;

    /// <summary>Waits for memory once a body turns out to be large. Call it before each read of the body.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="buffered">The bytes of the body that the caller holds.</param>
    /// <exception cref="BadHttpRequestException">Too many requests are waiting.</exception>
    public static ValueTask ReserveAsync(HttpExchange exchange, long buffered) =>
        exchange.Features.Get<BodyMemory>()?.ReserveAsync(buffered) ?? default;

    /// <summary>Releases the memory. No check runs afterward, so the exchange may serve another request.</summary>
    public void Dispose()
    {
        _timer?.Dispose();
        _memory?.Dispose();
        lock (_lock)
        {
            _isDisposed = true;
        }
    }

    private async ValueTask ReserveAsync(long buffered)
    {
        Volatile.Write(ref _hasProgressed, true);
        long? length = exchange.RequestHeaders.ContentLength;
        if (_memory is not null || (length ?? buffered) <= HttpExchange.SmallBody)
        {
            return;
        }

        long bytes = Copies * Math.Min(length ?? long.MaxValue, LargestBody);
        var flow = new Flow(exchange.RemoteAddress?.ToString() ?? "@", exchange.Peer, "");
        Task<ResourcePool.Reservation> reserving =
            pool.ReserveAsync(default, flow, bytes, HttpExchange.SmallBody).AsTask();
        await exchange.HoldBodyAsync(reserving);
        _memory = await reserving;
        if (_memory.Error != EtcdError.None)
        {
            throw new BadHttpRequestException(_memory.Error.Message(), StatusCodes.Status429TooManyRequests);
        }

        _timer = TimeProvider.System.CreateTimer(_ => Check(), null, StallTimeout, StallTimeout);
    }

    private void Check()
    {
        lock (_lock)
        {
            if (!Interlocked.Exchange(ref _hasProgressed, false) && !_isDisposed && _memory!.IsContended)
            {
                exchange.Abort();
            }
        }
    }
}
