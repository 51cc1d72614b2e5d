using System.Buffers;

namespace Netcd.Core.State.Mvcc;

/// <summary>The part of a response that is sent as the client reads it. Thread-safe.</summary>
internal interface ILargeBody : IDisposable
{
    /// <summary>The exact size in bytes.</summary>
    long Size { get; }

    /// <summary>Whether the response belongs to a request that went through the log.</summary>
    bool IsOfWrite => false;

    /// <summary>Writes about <paramref name="limit"/> more bytes, or none if it has to search for longer.</summary>
    void WriteNext(IBufferWriter<byte> output, int limit);

    /// <summary>
    /// Releases what it can, and returns whether it still holds compacted data or memory that other requests wait for.
    /// </summary>
    bool IsInTheWay();
}
