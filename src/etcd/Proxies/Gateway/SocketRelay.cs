using System.Net.Sockets;
using Netcd.Primitives;
using Netcd.Rpc;

namespace Netcd.Etcd.Proxies.Gateway;

/// <summary>Passes the bytes of one socket to another.</summary>
internal static class SocketRelay
{
    // Copying fewer bytes is cheaper than the additional system calls of a pipe.
    private const int MinPiped = 16 << 10;

    /// <summary>Runs until the source has ended its output. Both sockets must be non-blocking.</summary>
    public static async Task RunAsync(Socket from, Socket to)
    {
        byte[] buffer = BytePool.Rent(BytePool.MaxSharedSize);
        KernelPipe? pipe = null;
        try
        {
            while (await PollingThread.LeaveIfReadyAsync(from.ReceiveAsync(buffer.AsMemory())) is > 0 and int count)
            {
                await to.SendAsync(buffer.AsMemory(0, count));
                pipe ??= count >= MinPiped ? KernelPipe.TryCreate() : null;
                while (count >= MinPiped && pipe is not null)
                {
                    await PollingThread.LeaveIfReadyAsync(from.ReceiveAsync(Memory<byte>.Empty));
                    count = await pipe.MoveAsync(from, to, buffer);
                }
            }
        }
        finally
        {
            pipe?.Dispose();
            BytePool.Return(buffer);
        }
    }
}
