using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Http;

namespace Netcd.Server.Uploads;

/// <summary>The <see cref="Upload"/> of a JSON or v2 request, if its body turns out to be large.</summary>
internal sealed class BodyMemory(HttpExchange exchange, RequestScheduler scheduler) : IDisposable
{
    // A body is decoded, encoded again and passed to its handler.
    private const int Copies = 3;

    // The turn assumes at most this size, which is that of the largest usual request.
    private const long LargestGuess = 2 << 20;

    private Upload? _upload;
    private bool _isComplete;
    private bool _hasRead;

    /// <summary>The metadata that marks a gRPC call which is made from a body. Clients cannot guess it.</summary>
    public static string Metadata { get; } = "netcd-body-" + RandomNumberGenerator.GetHexString(16, lowercase: true);

    /// <summary>The time for which the body has waited for memory.</summary>
    public TimeSpan Queued => _upload?.Waited ?? default;

    /// <summary>Returns whether the memory of a gRPC request is counted with the body that it was made from.</summary>
    public static bool Covers(RpcCall call) => call.GetMetadata(Metadata) is not null;

    /// <summary>Reports the bytes that the caller holds. Call it before each read of the body.</summary>
    /// <exception cref="BadHttpRequestException">Too many requests are waiting, or the wait timed out.</exception>
    public static ValueTask OnReadingAsync(HttpExchange exchange, long buffered) =>
        exchange.Features.Get<BodyMemory>()?.OnReadingAsync(buffered) ?? default;

    /// <summary>Waits until a body, or one value of a stream, may be decoded.</summary>
    /// <inheritdoc cref="OnReadingAsync(HttpExchange, long)"/>
    public static ValueTask OnCompleteAsync(HttpExchange exchange, long bytes) =>
        bytes > HttpExchange.SmallBody && exchange.Features.Get<BodyMemory>() is { } memory
            ? memory.CompleteAsync(bytes)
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

        // A body that is known to be large waits before it is read, so that more of them fit into the queue.
        long? length = exchange.RequestHeaders.ContentLength;
        if (_upload is null && (buffered > HttpExchange.SmallBody || (length is not null && !_hasRead)))
        {
            // A body of unknown length needs room for the worst case, but may be small, so it is queued as such.
            long? cost = length is null ? 2 * buffered : null;
            await BeginAsync(Math.Min(length ?? LargestGuess, LargestGuess), buffered, cost);
        }

        _hasRead = true;
        _upload?.OnArrived(buffered);
    }

    private async ValueTask CompleteAsync(long bytes)
    {
        _isComplete = true;
        await (_upload is null ? BeginAsync(bytes, bytes) : default);
        _upload!.OnArrived(bytes);
        await HoldAsync(_upload.CompleteAsync(Copies * bytes).AsTask());
    }

    private ValueTask BeginAsync(long expected, long buffered, long? cost = null)
    {
        _upload = new Upload(scheduler, scheduler.Bodies, default, HttpCalls.FlowOf(exchange), _ => exchange.Abort());
        return HoldAsync(_upload.BeginAsync(expected, (int)buffered, cost).AsTask());
    }

    private async ValueTask HoldAsync(Task<EtcdError> turn)
    {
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
