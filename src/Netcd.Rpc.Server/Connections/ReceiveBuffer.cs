using System.Buffers;
using Netcd.Primitives;

namespace Netcd.Rpc.Connections;

/// <summary>
/// Received bytes of a connection that are not yet consumed. Small while the connection is quiet, larger while reads fill it. Not thread-safe.
/// </summary>
internal sealed class ReceiveBuffer : IDisposable
{
    private const int Small = 4096;
    private const int Large = 64 * 1024;
    private const int QuietReads = 64;

    // A connection waits for its client with its buffer, and no queue counts that. Once the process has this many large
    // buffers, new ones have half the size, and all are returned whenever they are empty. Both cost more reads.
    private static readonly long MaxKeptLarge =
        MemoryPlan.IdleBuffers.Of(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes) / Large;

    private static int _largeInUse;

    private readonly byte[] _small = new byte[Small];
    private byte[] _bytes;
    private int _start;
    private int _end;
    private int _smallReads;

    public ReceiveBuffer() => _bytes = _small;

    public ReadOnlySpan<byte> Unread => _bytes.AsSpan(_start, _end - _start);

    /// <summary>Where the next read goes.</summary>
    public Memory<byte> Room()
    {
        if (_start == _end)
        {
            _start = _end = 0;
            if (_bytes.Length > Small && (_smallReads > QuietReads || Volatile.Read(ref _largeInUse) > MaxKeptLarge))
            {
                Replace(_small);
            }
        }
        else if (_bytes.Length == Small)
        {
            // A frame larger than the rest of the buffer, or a busy client.
            bool isScarce = Interlocked.Increment(ref _largeInUse) > MaxKeptLarge;
            Replace(ArrayPool<byte>.Shared.Rent(isScarce ? Large / 2 : Large));
        }
        else if (_start > 0)
        {
            _bytes.AsSpan(_start, _end - _start).CopyTo(_bytes);
            _end -= _start;
            _start = 0;
        }

        return _bytes.AsMemory(_end);
    }

    /// <summary>This many bytes were read into <see cref="Room"/>.</summary>
    public void Received(int count)
    {
        _smallReads = count < Small ? _smallReads + 1 : 0;
        _end += count;
    }

    /// <summary>This many bytes of <see cref="Unread"/> are consumed.</summary>
    public void Take(int count) => _start += count;

    public void Dispose()
    {
        _start = _end = 0;
        Replace([]);
    }

    private void Replace(byte[] other)
    {
        _bytes.AsSpan(_start, _end - _start).CopyTo(other);
        if (_bytes.Length > Small)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
            Interlocked.Decrement(ref _largeInUse);
        }

        _bytes = other;
        _end -= _start;
        _start = 0;
    }
}
