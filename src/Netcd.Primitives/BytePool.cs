using System.Buffers;
using System.Numerics;

namespace Netcd.Primitives;

/// <summary>Reuses the buffers whose size a client chooses. Thread-safe.</summary>
/// <remarks>
/// <see cref="ArrayPool{T}.Shared"/> keeps buffers of every size for each thread and processor, which can exceed the
/// memory limit of a small container on a large machine. This pool holds large buffers only weakly, so the garbage
/// collector takes them before memory runs out.
/// </remarks>
internal static class BytePool
{
    /// <summary>The largest buffer that comes from the shared pool.</summary>
    public const int MaxSharedSize = 64 << 10;

    private const int MaxExponent = 30;

    private static readonly Bucket?[] Buckets = new Bucket?[MaxExponent + 1];

    /// <summary>Returns a buffer of at least some size, with arbitrary content.</summary>
    public static byte[] Rent(int size)
    {
        if (!IsLarge(size))
        {
            return ArrayPool<byte>.Shared.Rent(size);
        }

        size = (int)BitOperations.RoundUpToPowerOf2((uint)size);
        return BucketOf(size).Take() ?? GC.AllocateUninitializedArray<byte>(size);
    }

    /// <summary>Takes back a rented buffer, which the caller must not use afterward.</summary>
    public static void Return(byte[] buffer)
    {
        if (IsLarge(buffer.Length))
        {
            BucketOf(buffer.Length).Add(buffer);
        }
        else
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    // The shared pool keeps nothing above 1 GiB.
    private static bool IsLarge(int size) => size is > MaxSharedSize and <= 1 << MaxExponent;

    private static Bucket BucketOf(int size) => Buckets[BitOperations.Log2((uint)size)] ??= new Bucket();

    private sealed class Bucket
    {
        private readonly WeakReference<byte[]>?[] _slots = new WeakReference<byte[]>?[128];
        private int _count;

        public byte[]? Take()
        {
            lock (_slots)
            {
                while (_count > 0)
                {
                    if (_slots[--_count]!.TryGetTarget(out byte[]? buffer))
                    {
                        return buffer;
                    }
                }

                return null;
            }
        }

        public void Add(byte[] buffer)
        {
            lock (_slots)
            {
                if (_count < _slots.Length)
                {
                    (_slots[_count++] ??= new(buffer)).SetTarget(buffer);
                }
            }
        }
    }
}
