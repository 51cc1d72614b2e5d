using System.Buffers;
using Netcd.Storage.Disk;

namespace Netcd.Core.Backend;

/// <summary>Verifies the database against its page checksums.</summary>
public sealed partial class BackendStore
{
    // A page that was just used stays in the page cache far longer than this, where a failing disk cannot change it.
    private static readonly TimeSpan PageTrustTime = TimeSpan.FromMilliseconds(200);

    private readonly ITimer _trustTimer;

    /// <summary>The damage that has been found.</summary>
    internal DatabaseDamage Damage { get; }

    /// <summary>Makes readers verify every page again on its next use. A timer also does this.</summary>
    public void ForgetVerifiedPages() => Volatile.Read(ref _database).ForgetVerifiedPages();

    /// <summary>
    /// Verifies a part of the database as it is on the disk, and records what it finds in <see cref="Damage"/>. It
    /// blocks, and commits wait for it.
    /// </summary>
    /// <param name="offset">Where to begin, which is a multiple of <paramref name="length"/>.</param>
    /// <param name="length">The number of bytes, a power of two that is at least the page size.</param>
    /// <returns>The number of pages that were written again from an intact copy in memory.</returns>
    /// <exception cref="IOException">The file cannot be opened or written.</exception>
    /// <exception cref="ObjectDisposedException">The backend is stopped.</exception>
    internal int Scrub(long offset, int length)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            lock (_disk)
            {
                ObjectDisposedException.ThrowIf(IsClosed, this);
                using IDiskFile file = _world.Disk.OpenUncached(_options.Path);
                return _database.Scrub(file, offset, buffer.AsSpan(0, length));
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
