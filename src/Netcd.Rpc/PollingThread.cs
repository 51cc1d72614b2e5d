using System.Runtime.CompilerServices;
using Netcd.Primitives;

namespace Netcd.Rpc;

/// <summary>Keeps loops of socket operations from occupying the thread that polls sockets.</summary>
/// <remarks>
/// In the <c>etcd</c> program, the code after a socket operation runs on that thread. A loop whose next connection or
/// bytes are always ready would never give it back, and not even the heartbeats of a leader would be received.
/// </remarks>
internal static class PollingThread
{
    /// <summary>Awaits an operation, and continues on the thread pool if it is already complete.</summary>
    public static ConfiguredTaskAwaitable<T> LeaveIfReadyAsync<T>(ValueTask<T> operation) =>
        operation.AsTask().ConfigureAwait(
            Thread.CurrentThread.IsThreadPoolThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);

    /// <summary>Copies a stream to its end, and leaves the thread when the next bytes are ready.</summary>
    public static async Task CopyAsync(Stream source, Stream target, int bufferSize, CancellationToken cancellation)
    {
        byte[] buffer = BytePool.Rent(bufferSize);
        try
        {
            while (await LeaveIfReadyAsync(source.ReadAsync(buffer, cancellation)) is > 0 and int count)
            {
                await target.WriteAsync(buffer.AsMemory(0, count), cancellation).ConfigureAwait(false);
            }
        }
        finally
        {
            BytePool.Return(buffer);
        }
    }

    /// <summary>Reads a stream to its end, and drops its bytes.</summary>
    public static Task DiscardAsync(Stream source, CancellationToken cancellation) =>
        CopyAsync(source, Stream.Null, bufferSize: 4096, cancellation);
}
