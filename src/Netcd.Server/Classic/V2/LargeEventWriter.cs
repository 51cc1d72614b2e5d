using System.Buffers;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Http;
using Netcd.Server.Uploads;

namespace Netcd.Server.Classic.V2;

/// <summary>Encodes a listing or a large value as the client reads it, so that a slow client holds one piece.</summary>
/// <param name="work">Gives the pieces their turns.</param>
internal sealed class LargeEventWriter(HeavyWork work)
{
    // With its last node, a piece of a listing then usually fits one TLS record and buffers of 16 KiB.
    private const int PieceBytes = 15 << 10;

    // A large value then needs one turn. Each further one would wait for a slice of every other connection.
    private const int TurnBytes = 1536 << 10;

    /// <summary>
    /// Writes an event as one line of a response whose status and headers are set. If that response has not started,
    /// the line is all of it, and a short one is sent with its length.
    /// </summary>
    /// <exception cref="OperationCanceledException">The client is gone.</exception>
    public async ValueTask WriteAsync(HttpExchange exchange, V2Event change)
    {
        using var piece = new PooledBuffer(PieceBytes);
        long left = HttpExchange.SmallBody;
        foreach (bool _ in change.WriteInSteps(new GoJsonWriter(piece), V2Path.KeysPrefix))
        {
            if (piece.Length < PieceBytes)
            {
                continue;
            }

            if (exchange.Method == "HEAD")
            {
                return;
            }

            left -= piece.Length;
            await SendAsync(exchange, piece);
            if (left >= 0)
            {
                continue;
            }

            // A socket accepts megabytes, so even slow clients would otherwise occupy all threads.
            left = TurnBytes;
            if (await work.WaitAsync(default, HttpCalls.FlowOf(exchange)) != EtcdError.None)
            {
                exchange.Abort();
                return;
            }
        }

        piece.Write("\n"u8);
        await (exchange.HasStarted
            ? SendAsync(exchange, piece)
            : exchange.WriteAsync(exchange.StatusCode, exchange.ResponseHeaders.ContentType!, piece.WrittenMemory));
    }

    private static async ValueTask SendAsync(HttpExchange exchange, PooledBuffer piece)
    {
        await (exchange.HasStarted ? Task.CompletedTask : exchange.StartAsync());
        exchange.ResponseBody.Write(piece.Written);
        piece.Truncate(0);
        await exchange.FlushAsync();
    }
}
