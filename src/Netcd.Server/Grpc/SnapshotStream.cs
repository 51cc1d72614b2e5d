using System.Security.Cryptography;
using Google.Protobuf;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;
using Netcd.Primitives;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Grpc;

/// <summary>Streams a database in chunks of 32 KiB, then the SHA-256 of all of them, while the member goes on serving.</summary>
internal static class SnapshotStream
{
    private const int ChunkBytes = 32 << 10;

    // Each flush wakes a thread and makes a system call. Three chunks fit in a connection's output buffer.
    private const int ChunksPerFlush = 3;

    /// <param name="call">The call.</param>
    /// <param name="image">The database.</param>
    /// <param name="version">The release that it is for, told in each message; empty for none.</param>
    /// <param name="log">Takes the progress.</param>
    /// <param name="v2">The v2 keys, which follow the database if there are any.</param>
    /// <param name="omitsV2">Whether to tell the client that it may not read the v2 keys.</param>
    public static async ValueTask WriteAsync(
        RpcCall call, BackendImage image, string version, ILog log, V2View? v2 = null, bool omitsV2 = false)
    {
        // The image can be open before the handler awaits it, which leaves the handler on the socket thread.
        await DiskWait.LeaveServingThread();

        // Each message has the remaining length, so the v2 keys are encoded twice instead of being held in memory.
        IEnumerable<ReadOnlyMemory<byte>> pieces = V2Appendix.For(image.Read, v2);
        long total = image.Size + pieces.Sum(static piece => (long)piece.Length);
        using IEnumerator<ReadOnlyMemory<byte>> appendix = pieces.GetEnumerator();
        ReadOnlyMemory<byte> unsent = default;
        LogField[] size = [("total-bytes", image.Size), ("size", HumanBytes.Format((ulong)image.Size))];
        log.Info("sending database snapshot to client", size);
        using var sha256 = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var batch = new byte[ChunksPerFlush * ChunkBytes];
        for (long sent = 0; sent < total;)
        {
            await DiskWait.LeaveServingThread();
            int length = sent < image.Size ? image.ReadAt(sent, batch) : ReadAppendix();
            sha256.AppendData(batch, 0, length);
            for (int at = 0; at < length; at += ChunkBytes)
            {
                Memory<byte> chunk = batch.AsMemory(at, Math.Min(ChunkBytes, length - at));
                sent += chunk.Length;
                call.Write(new SnapshotResponse
                {
                    RemainingBytes = (ulong)(total - sent),
                    Blob = UnsafeByteOperations.UnsafeWrap(chunk),
                    Version = version,
                });
            }

            await call.FlushAsync();
            await image.Transfer.AdvanceAsync(length, CancellationToken.None);
        }

        log.Info("sending database sha256 checksum to client", [("total-bytes", image.Size), ("checksum-size", SHA256.HashSizeInBytes)]);
        var last = new SnapshotResponse { Blob = ByteString.CopyFrom(sha256.GetHashAndReset()), Version = version };
        if (omitsV2)
        {
            SnapshotNote.MarkOmitsV2(last);
        }

        call.Write(last);
        log.Info("successfully sent database snapshot to client", size);

        int ReadAppendix()
        {
            unsent = unsent.IsEmpty && appendix.MoveNext() ? appendix.Current : unsent;
            int length = Math.Min(batch.Length, unsent.Length);
            unsent[..length].CopyTo(batch);
            unsent = unsent[length..];
            return length;
        }
    }
}
