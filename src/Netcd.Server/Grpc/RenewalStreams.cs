using System.Diagnostics;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>
/// Serves <c>LeaseKeepAlive</c> streams. A client renews all of its leases on one stream, so one round trip to the
/// leader for each would let them expire. Several renewals run concurrently, and are answered in order. Thread-safe.
/// </summary>
internal sealed class RenewalStreams
{
    private const int ResponsesPerFlush = 1024;
    private const int MinPerStream = 4;
    private const int MaxPerStream = 128;

    // Streams share this number equally, which bounds their memory while the leader does not respond.
    private const int MaxInTotal = 4096;

    private static readonly TimeSpan GrowthInterval = TimeSpan.FromMilliseconds(20);

    private int _waitingStreams;

    /// <summary>Serves one stream until the client ends it or a renewal fails.</summary>
    /// <param name="call">The stream.</param>
    /// <param name="renew">Renews a lease or throws an <see cref="RpcException"/>. It must end with the call.</param>
    public async ValueTask ServeAsync(RpcCall call, Func<long, ValueTask<LeaseKeepAliveResponse>> renew)
    {
        ValueTask<RpcMessage> next = call.ReadAsync();
        for (int unsent = 0; ;)
        {
            // Requests that have arrived together are answered together.
            if (unsent > 0 && (!next.IsCompleted || unsent >= ResponsesPerFlush))
            {
                unsent = 0;
                await call.FlushAsync();
            }

            if (await next is not { IsEnd: false } message)
            {
                return;
            }

            ValueTask<LeaseKeepAliveResponse> renewal = renew(IdOf(message));
            if (renewal.IsCompleted)
            {
                call.Write(await renewal);
                next = call.ReadAsync();
            }
            else
            {
                next = new(await OverlapAsync(call, renew, renewal.AsTask(), unsent > 0));
            }

            unsent++;
        }
    }

    private static long IdOf(RpcMessage message) => LeaseKeepAliveRequest.Parser.ParseFrom(message.Payload).ID;

    /// <summary>
    /// Returns how many renewals a stream may have in flight. Each needs a connection to the leader, often with a TLS
    /// handshake, so the number grows only while a backlog lasts.
    /// </summary>
    private double WindowSince(long start) => Math.Min(
        MinPerStream + (Stopwatch.GetElapsedTime(start) / GrowthInterval),
        Math.Min(MaxPerStream, MaxInTotal / Volatile.Read(ref _waitingStreams)));

    /// <summary>Keeps reading while renewals wait, until all of them are answered.</summary>
    /// <returns>The read of the next request.</returns>
    private async ValueTask<Task<RpcMessage>> OverlapAsync(
        RpcCall call, Func<long, ValueTask<LeaseKeepAliveResponse>> renew, Task<LeaseKeepAliveResponse> first,
        bool hasUnsent)
    {
        var renewals = new Queue<Task<LeaseKeepAliveResponse>>([first]);
        Task<RpcMessage> next = call.ReadAsync().AsTask();
        long start = Stopwatch.GetTimestamp();
        Interlocked.Increment(ref _waitingStreams);
        try
        {
            while (renewals.TryPeek(out Task<LeaseKeepAliveResponse>? oldest))
            {
                bool hasRead = next.IsCompleted;
                if (oldest.IsCompletedSuccessfully)
                {
                    call.Write(await renewals.Dequeue());
                    hasUnsent = true;
                }
                else if (hasUnsent)
                {
                    hasUnsent = false;
                    await call.FlushAsync();
                }
                else if (next is { IsCompletedSuccessfully: true, Result.IsEnd: false }
                    && renewals.Count < WindowSince(start))
                {
                    renewals.Enqueue(renew(IdOf(next.Result)).AsTask());
                    next = call.ReadAsync().AsTask();
                }
                else
                {
                    await (hasRead || oldest.IsCompleted ? oldest : (Task)Task.WhenAny(oldest, next));
                }
            }

            return next;
        }
        catch (Exception e)
        {
            // The abort ends the read and the other renewals, which must not outlive the handler.
            RpcStatus status = (e as RpcException)?.Status ?? new RpcStatus(RpcStatusCode.Internal, e.Message);
            call.Abort(status.Code, status.Message);
            await Task.WhenAll([next, .. renewals]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        finally
        {
            Interlocked.Decrement(ref _waitingStreams);
        }
    }
}
