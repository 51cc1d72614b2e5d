using System.IO.Compression;

namespace Netcd.Rpc.Wire;

/// <summary>Compresses one message. One user.</summary>
internal sealed class GzipWriter : IDisposable
{
    /// <summary>The approximate native memory of a writer from its first write on, whatever the message.</summary>
    public const int StateBytes = 384 << 10;

    private readonly MemoryStream _compressed = new();
    private GZipStream? _gzip;

    private GZipStream Gzip => _gzip ??= new GZipStream(_compressed, CompressionLevel.Fastest, leaveOpen: true);

    /// <summary>Appends a part of the message.</summary>
    public void Write(ReadOnlySpan<byte> part) => Gzip.Write(part);

    /// <summary>The compressed message, valid until the object is disposed. Nothing is written behind it.</summary>
    public ArraySegment<byte> Finish()
    {
        Gzip.Dispose();
        return new ArraySegment<byte>(_compressed.GetBuffer(), 0, (int)_compressed.Length);
    }

    public void Dispose()
    {
        _gzip?.Dispose();
        _compressed.Dispose();
    }
}
