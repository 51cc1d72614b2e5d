using System.Buffers;
using System.Threading.Channels;
using Netcd.Core.Api;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;

namespace Netcd.Server.Classic.V2;

/// <summary>Long polls and streams of <c>/v2/keys</c>.</summary>
internal static class KeyWatch
{
    /// <summary>Sends the headers at once, then one event or, with <c>stream</c>, all events until either side ends.</summary>
    /// <remarks>The watch also ends at the first event for which <paramref name="isAllowed"/> is false.</remarks>
    public static ValueTask ServeAsync(
        HttpExchange exchange, V2Api v2, in KeyRequest request, LargeEventWriter large, Func<bool> isAllowed)
    {
        // One pending wake-up says as much as many.
        var wakeUps = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        void Wake() => wakeUps.Writer.TryWrite(true);
        V2WatchResult started = v2.Store.Watch(request.Path, request.Recursive, request.Stream, request.WaitIndex, Wake);
        return started.Watcher is { } watcher
            ? SendAsync(exchange, v2, watcher, wakeUps.Reader, Wake, large, isAllowed)
            : V2Responses.Error(exchange, started.Error.WithoutPrefix(V2Path.KeysPrefix));
    }

    private static async ValueTask SendAsync(
        HttpExchange exchange, V2Api v2, V2Watcher watcher, ChannelReader<bool> wakeUps, Action wake,
        LargeEventWriter large, Func<bool> isAllowed)
    {
        try
        {
            V2Headers.SetPosition(exchange, v2, watcher.StartIndex);
            exchange.ResponseHeaders.ContentType = "application/json";
            await exchange.StartAsync();
            await exchange.FlushAsync();
            using CancellationTokenRegistration gone = exchange.Aborted.Register(wake);
            while (!exchange.Aborted.IsCancellationRequested)
            {
                // Asked before the queue is emptied: what comes after the end was asked for is still taken the next time round.
                bool isOver = watcher.End != V2WatchEnd.None;
                bool? hasWritten = await WriteWaitingAsync(exchange, watcher, large, isAllowed);
                isOver |= hasWritten is null;
                if (hasWritten == true || isOver)
                {
                    await exchange.FlushAsync();
                }

                if (isOver)
                {
                    return;
                }

                await wakeUps.ReadAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // The client is gone, which is how a watch usually ends.
        }
        finally
        {
            watcher.Cancel();
        }
    }

    /// <returns>Whether there is something to flush, or null if the caller has lost its access.</returns>
    private static async ValueTask<bool?> WriteWaitingAsync(
        HttpExchange exchange, V2Watcher watcher, LargeEventWriter large, Func<bool> isAllowed)
    {
        bool any = false;
        while (watcher.TryTake(out V2Event? next))
        {
            if (!isAllowed())
            {
                return null;
            }

            if (!next.IsSmall)
            {
                await large.WriteAsync(exchange, next);
                continue;
            }

            JsonResponse answer = JsonResponse.Begin();
            next.WriteTo(answer.Json, V2Path.KeysPrefix);
            exchange.ResponseBody.Write(answer.Line().Written);
            any = true;
        }

        return any;
    }
}
