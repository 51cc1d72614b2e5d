using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Netcd.Rpc.Connections;

/// <summary>Receives from a socket only a little ahead of its reader, which is enough to see a client leave.</summary>
/// <remarks>
/// The reads grow while the reader keeps up. A request that waits for memory therefore stays in the kernel's buffer,
/// and one that has its turn needs few system calls.
/// </remarks>
internal sealed class SocketInput
{
    private const int SmallestRead = 4 << 10;

    // The reader's thread does the receiving, so a fast client could otherwise keep that thread forever.
    private const int MaxReadsInARow = 8;

    private static readonly PipeOptions Options = new(
        writerScheduler: PipeScheduler.Inline,
        pauseWriterThreshold: SmallestRead,
        resumeWriterThreshold: SmallestRead,
        useSynchronizationContext: false);

    private readonly Pipe _pipe = new(Options);

    /// <summary>Creates an input that begins with the bytes that were already taken from the socket.</summary>
    public SocketInput(ReadOnlySpan<byte> received)
    {
        if (!received.IsEmpty)
        {
            _pipe.Writer.Write(received);
        }
    }

    public PipeReader Reader => _pipe.Reader;

    /// <summary>Receives until the socket ends or the reader completes. The reader gets any error.</summary>
    /// <param name="socket">The connection.</param>
    /// <param name="largestRead">The size to which the reads grow.</param>
    /// <param name="ended">Called before the reader sees the end.</param>
    public async Task RunAsync(Socket socket, int largestRead, Action ended)
    {
        Exception? error = null;
        try
        {
            for (int size = SmallestRead, inARow = 0; !(await _pipe.Writer.FlushAsync()).IsCompleted;)
            {
                // A read of zero bytes waits without a buffer.
                ValueTask<int> readable = socket.ReceiveAsync(Memory<byte>.Empty);
                (size, inARow) = readable.IsCompleted ? (size, inARow + 1) : (SmallestRead, 0);
                await readable;

                // Asking for a minimum of one byte fills the last segment, so a trickle does not waste memory.
                int count = await socket.ReceiveAsync(_pipe.Writer.GetMemory(size == SmallestRead ? 1 : size));
                if (count == 0)
                {
                    break;
                }

                _pipe.Writer.Advance(count);
                size = count >= size ? Math.Min(2 * size, largestRead) : SmallestRead;
                if (inARow == MaxReadsInARow)
                {
                    // This precedes the flush, so a close is seen before the request in front of it can run.
                    inARow = 0;
                    await Task.Yield();
                }
            }
        }
        catch (Exception e)
        {
            // Kestrel recognizes a lost connection by these types.
            error = e switch
            {
                ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted } =>
                    new ConnectionAbortedException(e.Message, e),
                SocketException => new ConnectionResetException(e.Message, e),
                _ => e,
            };
        }

        ended();
        await _pipe.Writer.CompleteAsync(error);
    }
}
