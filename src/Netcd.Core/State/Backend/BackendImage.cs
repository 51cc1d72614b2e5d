using Netcd.Core.Runtime.Scheduling;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.State.Backend;

/// <summary>
/// The database file as of one commit, for a backup or for a member that needs a snapshot. Not thread-safe.
/// </summary>
internal sealed class BackendImage : IDisposable
{
    private readonly TimeProvider _clock;
    private readonly Histogram _duration;
    private readonly long _start;
    private bool _disposed;

    internal BackendImage(
        ReadTransaction read, ulong index, ulong term, TimeProvider clock, Histogram duration, PacedTransfer transfer)
    {
        Transfer = transfer;
        Read = read;
        ConsistentIndex = index;
        Term = term;
        _clock = clock;
        _duration = duration;
        _start = clock.GetTimestamp();
    }

    /// <summary>Length of the image in bytes.</summary>
    public long Size => Read.Size;

    /// <summary>The index of the last entry whose effects are in the image.</summary>
    public ulong ConsistentIndex { get; }

    /// <summary>The term of the entry at <see cref="ConsistentIndex"/>.</summary>
    public ulong Term { get; }

    internal ReadTransaction Read { get; }

    /// <summary>A reader reports its progress here, so that it yields to clients.</summary>
    internal PacedTransfer Transfer { get; }

    /// <summary>Reads a part of the image.</summary>
    /// <returns>The number of bytes read, which is less than requested only at the end of the image.</returns>
    public int ReadAt(long offset, Span<byte> destination) => Read.ReadImage(offset, destination);

    /// <summary>Writes the whole image.</summary>
    public void WriteTo(Stream destination) => Read.WriteTo(destination);

    /// <summary>Releases the image, so that the database can reuse its pages.</summary>
    public void Dispose()
    {
        if (!_disposed)
        {
            _disposed = true;
            Read.Dispose();
            _duration.Observe(_clock.GetElapsedTime(_start).TotalSeconds);
        }
    }
}
