using System.Security.Cryptography;
using Netcd.Core.Runtime.World;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Copies the database out of a snapshot file, whose last 32 bytes are the SHA-256 of what is before.</summary>
/// <param name="disk">Where the files are.</param>
/// <param name="path">The snapshot file.</param>
/// <param name="skipHashCheck">Whether a missing or wrong checksum is let pass.</param>
internal sealed class SnapshotCopy(IDisk disk, string path, bool skipHashCheck)
{
    private const int HashSize = 32;
    private const int SectorSize = 512;
    private const int BufferSize = 4 << 20;

    /// <summary>Provides a thread that reads and hashes during the writes, unless it is null.</summary>
    public IWorld? World { get; init; }

    /// <summary>Copies. The caller syncs the copy, and can use the time until the disk has caught up.</summary>
    /// <exception cref="OfflineException">The checksum is missing or does not fit.</exception>
    public void WriteTo(string target, Action<long, long>? progress)
    {
        using IDiskFile source = disk.Open(path, OpenMode.Read);
        if (source.Length <= HashSize)
        {
            throw new OfflineException($"{path} is not a snapshot: it has only {source.Length} bytes");
        }

        PackedFile.Refuse(source);
        bool hasHash = HasHash(source);
        if (!hasHash && !skipHashCheck)
        {
            throw Explain(source, "snapshot missing hash but --skip-hash-check=false");
        }

        using IDiskFile copy = disk.Open(target, OpenMode.CreateNew);
        byte[] actual = Copy(source, copy, hasHash ? source.Length - HashSize : source.Length, progress);
        if (hasHash && !skipHashCheck)
        {
            Compare(source, actual);
        }
    }

    /// <summary>Verifies the checksum without copying. Returns false for a whole database that has none.</summary>
    /// <exception cref="OfflineException">The checksum does not match, or a part of it is missing.</exception>
    public bool Verify(Action<long, long> progress)
    {
        using IDiskFile source = disk.Open(path, OpenMode.Read);
        if (!HasHash(source))
        {
            return source.Length % SectorSize == 0 ? false : throw Explain(source, "");
        }

        Compare(source, Copy(source, null, source.Length - HashSize, progress));
        return true;
    }

    private static bool HasHash(IDiskFile source) => source.Length % SectorSize == HashSize;

    private void Compare(IDiskFile source, byte[] actual)
    {
        byte[] expected = new byte[HashSize];
        if (source.Read(expected, source.Length - HashSize) != HashSize || !actual.AsSpan().SequenceEqual(expected))
        {
            throw Explain(source, $"expected sha256 [{string.Join(' ', expected)}], got [{string.Join(' ', actual)}]");
        }
    }

    /// <summary>Looks for the cause of a missing or wrong checksum, and otherwise uses etcd's message.</summary>
    private OfflineException Explain(IDiskFile source, string message)
    {
        try
        {
            OfflineDatabase.Open(disk, path, NullLog.Instance).Dispose();
        }
        catch (OfflineException e)
        {
            return e;
        }
        catch (DatabaseLockedException)
        {
            // This is the database of a running member, which has no checksum.
        }

        return new OfflineException(HasHash(source) || source.Length % SectorSize == 0
            ? message
            : $"{path} is truncated or has extra bytes: its {source.Length} bytes do not end with a whole checksum");
    }

    private byte[] Copy(IDiskFile source, IDiskFile? target, long length, Action<long, long>? progress)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long done = 0;
        foreach (Memory<byte> part in Lookahead.Run(World, "hash", 1, Reads(source, length, hash)))
        {
            target?.Write(part.Span, done);
            target?.StartWriteBack(done, part.Length);
            done += part.Length;
            progress?.Invoke(done, length);
        }

        return hash.GetHashAndReset();
    }

    private static IEnumerable<Func<Memory<byte>>> Reads(IDiskFile source, long length, IncrementalHash hash)
    {
        byte[] buffers = GC.AllocateUninitializedArray<byte>((int)Math.Min(length, 2 * BufferSize));
        for (long offset = 0; offset < length; offset += BufferSize)
        {
            var part = buffers.AsMemory((int)(offset % buffers.Length), (int)Math.Min(BufferSize, length - offset));
            yield return () =>
            {
                if (source.Read(part.Span, offset) < part.Length)
                {
                    throw new EndOfStreamException($"{source.Path} was truncated while it was being read");
                }

                hash.AppendData(part.Span);
                return part;
            };
        }
    }
}
