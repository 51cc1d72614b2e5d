using System.Buffers;
using System.Collections.Concurrent;
using Netcd.Primitives;

namespace Netcd.Rpc.Connections;

/// <summary>
/// Buffers of the HTTP streams: pinned blocks of 4 KiB that are used again. Kestrel built without a service container falls back to
/// <see cref="MemoryPool{T}.Shared"/>, which allocates most of the blocks of many concurrent calls anew. Thread-safe.
/// </summary>
internal sealed class BlockPool : MemoryPool<byte>
{
    private const int BlockSize = 4096;

    // What a burst needs beyond this goes back to the garbage collector.
    private static readonly long MaxRetained =
        MemoryPlan.IdleBuffers.Of(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes) / BlockSize;

    private readonly ConcurrentQueue<Block> _free = new();
    private int _retained;

    public override int MaxBufferSize => BlockSize;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockSize);
        if (_free.TryDequeue(out Block? block))
        {
            Interlocked.Decrement(ref _retained);
            return block;
        }

        return new Block(this);
    }

    /// <summary>Does nothing: the pool serves all connections of a server.</summary>
    protected override void Dispose(bool disposing)
    {
    }

    private void Return(Block block)
    {
        if (Interlocked.Increment(ref _retained) <= MaxRetained)
        {
            _free.Enqueue(block);
        }
        else
        {
            Interlocked.Decrement(ref _retained);
        }
    }

    private sealed class Block(BlockPool pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = System.Runtime.InteropServices.MemoryMarshal.CreateFromPinnedArray(
            GC.AllocateUninitializedArray<byte>(BlockSize, pinned: true), 0, BlockSize);

        public void Dispose() => pool.Return(this);
    }
}
