using Microsoft.AspNetCore.Http;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Http;

namespace Netcd.Server.Uploads;

/// <summary>The <see cref="Upload"/> of a JSON or v2 request, if its body turns out to be large.</summary>
internal sealed class BodyMemory(HttpExchange exchange, RequestScheduler scheduler) : IDisposable
{
    // A body is buffered, decoded and encoded again.
    private const int Copies = 4;

    // The first turn assumes at most this size, which is that of the largest usual request.
    private const long LargestGuess = 2 << 20;

    private Upload? _upload;
    private bool _isComplete;

    /// <summary>Reports the bytes that the caller holds. Call it before each read of the body.</summary>
    /// <exception cref="BadHttpRequestException">Too many requests are waiting, or the wait timed out.</exception>
    public static ValueTask OnReadingAsync(HttpExchange exchange, long buffered) =>
        exchange.Features.Get<BodyMemory>()?.OnReadingAsync(buffered) ?? default;

    /// <summary>Waits until a body, or one value of a stream, may be decoded.</summary>
    /// <inheritdoc cref="OnReadingAsync(HttpExchange, long)"/>
    public static ValueTask OnCompleteAsync(HttpExchange exchange, long bytes) =>
        bytes > HttpExchange.SmallBody && exchange.Features.Get<BodyMemory>() is { } memory
            ? memory.TakeTurnAsync(bytes, isComplete: true)
            : default;

    /// <inheritdoc cref="Upload.Dispose"/>
    public void Dispose() => _upload?.Dispose();

    private async ValueTask OnReadingAsync(long buffered)
    {
        if (_isComplete)
        {
            // The previous value of a stream has been passed on.
            Dispose();
            (_upload, _isComplete) = (null, false);
        }

        if (_upload is null && buffered > HttpExchange.SmallBody)
        {
            long expected = Math.Min(exchange.RequestHeaders.ContentLength ?? LargestGuess, LargestGuess);
            await TakeTurnAsync(expected, isComplete: false);
        }

        _upload?.OnArrived(buffered);
    }

    private async ValueTask TakeTurnAsync(long bytes, bool isComplete)
    {
        Flow flow = BodyBudget.FlowOf(exchange);
        _upload ??= new Upload(scheduler, scheduler.Bodies, default, flow, _ => exchange.Abort());
        _isComplete = isComplete;
        Task<EtcdError> turn = _upload.TakeTurnAsync(Copies * bytes, isComplete).AsTask();
        await exchange.HoldBodyAsync(turn);
        if (await turn is not EtcdError.None and var error)
        {
            throw new BadHttpRequestException(
                error.Message(),
                error == EtcdError.Timeout
                    ? StatusCodes.Status503ServiceUnavailable
                    : StatusCodes.Status429TooManyRequests);
        }
    }
}
