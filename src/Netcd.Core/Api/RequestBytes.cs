using System.Buffers;
using Netcd.Primitives;

namespace Netcd.Core.Api;

/// <summary>
/// A request message in contiguous memory. A message that arrived in several segments is copied into a rented array, so
/// dispose this value after use.
/// </summary>
internal readonly struct RequestBytes : IDisposable
{
    private readonly byte[]? _rented;

    private RequestBytes(ReadOnlyMemory<byte> memory, byte[]? rented)
    {
        Memory = memory;
        _rented = rented;
    }

    /// <summary>The message bytes, which are valid until this value is disposed.</summary>
    public ReadOnlyMemory<byte> Memory { get; }

    /// <summary>The message bytes, which are valid until this value is disposed.</summary>
    public ReadOnlySpan<byte> Span => Memory.Span;

    /// <summary>Wraps a message, which must not change until the result is disposed.</summary>
    public static RequestBytes Of(in ReadOnlySequence<byte> message)
    {
        if (message.IsSingleSegment)
        {
            return new(message.First, null);
        }

        int length = checked((int)message.Length);
        byte[] rented = BytePool.Rent(length);
        message.CopyTo(rented);
        return new(rented.AsMemory(0, length), rented);
    }

    /// <summary>Returns the rented array, if any, to the pool.</summary>
    public void Dispose()
    {
        if (_rented is not null)
        {
            BytePool.Return(_rented);
        }
    }
}
