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

    private UploadReservation? _memory;
    private long _buffered;

    /// <summary>Waits for memory once a body turns out to be large. Call it before each read of the body.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="buffered">The bytes of the body that the caller holds.</param>
    /// <exception cref="BadHttpRequestException">Too many requests are waiting, or the wait timed out.</exception>
    public static ValueTask ReserveAsync(HttpExchange exchange, long buffered) =>
        exchange.Features.Get<BodyMemory>()?.ReserveAsync(buffered) ?? default;

    /// <inheritdoc cref="UploadReservation.Dispose"/>
    public void Dispose() => _memory?.Dispose();

    private async ValueTask ReserveAsync(long buffered)
    {
        Volatile.Write(ref _buffered, buffered);
        long? length = exchange.RequestHeaders.ContentLength;
        if (_memory is not null || (length ?? buffered) <= HttpExchange.SmallBody)
        {
            return;
        }

        // One body must not take the part of the memory that is kept for other clients.
        long bytes = Math.Min(Copies * Math.Min(length ?? long.MaxValue, LargestBody), pool.SharedCapacity);
        var flow = new Flow(exchange.RemoteAddress?.ToString() ?? "@", exchange.Peer, "");
        Task<ResourcePool.Reservation> reserving =
            pool.ReserveAsync(default, flow, bytes, HttpExchange.SmallBody).AsTask();
        await exchange.HoldBodyAsync(reserving);
        ResourcePool.Reservation memory = await reserving;
        _memory = new UploadReservation(memory, () => Volatile.Read(ref _buffered), exchange.Abort);
        if (memory.Error != EtcdError.None)
        {
            throw new BadHttpRequestException(
                memory.Error.Message(),
                memory.Error == EtcdError.Timeout
                    ? StatusCodes.Status503ServiceUnavailable
                    : StatusCodes.Status429TooManyRequests);
        }
    }
}
