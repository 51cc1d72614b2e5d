using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;
using Netcd.Backup.Stores;
using Netcd.Core.Runtime.World;

namespace Netcd.Backup.Format;

/// <summary>
/// Writes and reads the files of a store as sequences of compressed, encrypted blocks. A file that was changed, cut short or renamed is refused. Thread-safe.
/// </summary>
internal sealed class BackupArchive(IBackupStore store, BackupKey key)
{
    /// <summary>Length of the salt of a file.</summary>
    internal const int SaltBytes = 32;

    private const int TagBytes = 16;
    private const int MaxBlockBytes = 512 << 20;
    private const int BlocksPerPart = 32;
    private const int MaxThreads = 8;

    /// <summary>Where the files lie.</summary>
    public IBackupStore Store => store;

    /// <summary>The key of its files.</summary>
    public BackupKey Key => key;

    /// <summary>Further keys with which files may be read.</summary>
    public IReadOnlyList<BackupKey> OtherKeys { get; init; } = [];

    private static ReadOnlySpan<byte> Magic => "netcdbk1"u8;

    /// <summary>Returns whether a file is missing, damaged, archived or of another key.</summary>
    internal static bool IsLost(Exception failure) =>
        failure is FileNotFoundException or IOException { InnerException: InvalidDataException }
        || failure.Cause() == FailureCause.Archived;

    /// <summary>Returns whether a read failed for a cause that may spare other files. The file may be intact.</summary>
    internal static bool IsUnusable(Exception failure) =>
        IsLost(failure) || failure.Cause() is FailureCause.Unreadable or FailureCause.Denied;

    /// <summary>
    /// Returns an archive that also reads the files from before encryption was turned on. Anyone who can write to the
    /// location can forge those, so a restore does not use it.
    /// </summary>
    internal BackupArchive WithUnencrypted() => new(store, key) { OtherKeys = [.. OtherKeys, BackupKey.None] };

    /// <summary>Writes a file.</summary>
    /// <param name="name">The file.</param>
    /// <param name="salt"><see cref="SaltBytes"/> random bytes, new for each call.</param>
    /// <param name="blocks">Its content; no block is empty.</param>
    /// <param name="isUrgent">Returns whether to store the next block uncompressed, which is much faster.</param>
    /// <exception cref="IOException">The store failed.</exception>
    internal void Write(
        string name, byte[] salt, IEnumerable<ReadOnlyMemory<byte>> blocks, Func<bool>? isUrgent = null) =>
        store.Write(name, Seal(name, salt, blocks, isUrgent));

    /// <summary>The blocks of a file as they were written. Each is valid until the next one is asked for.</summary>
    /// <exception cref="IOException">The store failed, the key is not that of the file, or the file is damaged.</exception>
    internal IEnumerable<ReadOnlyMemory<byte>> Read(string name) => Read(name, []);

    /// <summary>Reads a large file on several threads. Each part is valid until the next one is asked for.</summary>
    /// <exception cref="IOException">The store failed, the key is wrong, or the file is damaged.</exception>
    internal IEnumerable<ReadOnlyMemory<byte>> ReadParts(string name, IWorld world)
    {
        using var file = new StoreReader(store, name, []) { World = world };
        byte[] fileKey = ReadHeader(file, name);
        int threads = Math.Min(Environment.ProcessorCount, MaxThreads);
        MemoryStream[] buffers = [.. Enumerable.Range(0, threads + 1).Select(static _ => new MemoryStream())];
        IEnumerable<Func<MemoryStream>> steps = BlocksOf(file).Chunk(BlocksPerPart)
            .Select<SealedBlock[], Func<MemoryStream>>((blocks, number) => () =>
            {
                using var cipher = new AesGcm(fileKey, TagBytes);
                return Open(file, cipher, blocks, buffers[number % buffers.Length]);
            });
        foreach (MemoryStream plain in Lookahead.Run(world, "unpack", threads, steps))
        {
            yield return plain.GetBuffer().AsMemory(0, (int)plain.Length);
        }
    }

    /// <summary>Returns the changes in a segment. Each is valid until the next one is asked for.</summary>
    /// <exception cref="IOException">The store failed, the key is wrong, or the file is damaged.</exception>
    internal IEnumerable<ChangeRecord> ReadChanges(string name) => ReadChanges(name, []);

    /// <summary>Returns the changes in several segments in order, and fetches ahead if the store is remote.</summary>
    /// <exception cref="IOException">The store failed, the key is wrong, or a file is damaged.</exception>
    internal IEnumerable<ChangeRecord> ReadChanges(IEnumerable<string> names) =>
        ReadEach(names).SelectMany(static changes => changes);

    /// <summary>Does the same, but keeps the changes of each segment apart.</summary>
    internal IEnumerable<IEnumerable<ChangeRecord>> ReadEach(IEnumerable<string> names) =>
        ReadAhead.Of(store, names).Select(file => ReadChanges(file.Name, file.Head));

    // A block can be authentic and still malformed, because anyone can write a backup that has no key.
    private IEnumerable<ChangeRecord> ReadChanges(string name, byte[] head) => Read(name, head).SelectMany(block =>
        ChangeRecord.IsValid(block.Span)
            ? ChangeRecord.AllIn(block)
            : throw StoreReader.Damaged(store, name, "it contains a malformed change"));

    private IEnumerable<ReadOnlyMemory<byte>> Read(string name, byte[] head)
    {
        using var file = new StoreReader(store, name, head);
        using var cipher = new AesGcm(ReadHeader(file, name), TagBytes);
        using var plain = new MemoryStream();
        foreach (SealedBlock block in BlocksOf(file))
        {
            Open(file, cipher, [block], plain);
            if (!block.IsEnd)
            {
                yield return plain.GetBuffer().AsMemory(0, (int)plain.Length);
            }
        }
    }

    /// <summary>Whether a file is a backup that was written with none of the keys.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    internal bool HasOtherKey(string name)
    {
        byte[] header = new byte[Magic.Length + SaltBytes + SHA256.HashSizeInBytes];
        return store.Read(name, 0, header) == header.Length && header.StartsWith(Magic)
            && KeyOf(header[Magic.Length..^SHA256.HashSizeInBytes], header[^SHA256.HashSizeInBytes..]) is null;
    }

    private static byte[] Fingerprint(BackupKey key, byte[] salt) => key.Derive(salt, "fingerprint");

    private static byte[] Nonce(long number)
    {
        byte[] nonce = new byte[12];
        BinaryPrimitives.WriteInt64LittleEndian(nonce, number);
        return nonce;
    }

    private static Memory<byte> SealBlock(
        ReadOnlySpan<byte> block, CompressionLevel level, AesGcm cipher, long number, MemoryStream buffer)
    {
        const int headBytes = sizeof(int) + TagBytes;
        buffer.SetLength(headBytes);
        buffer.Position = headBytes;
        if (!block.IsEmpty)
        {
            using var deflate = new DeflateStream(buffer, level, leaveOpen: true);
            deflate.Write(block);
        }

        Memory<byte> whole = buffer.GetBuffer().AsMemory(0, (int)buffer.Length);
        Span<byte> body = whole.Span[headBytes..];
        BinaryPrimitives.WriteInt32LittleEndian(whole.Span, body.Length);
        cipher.Encrypt(Nonce(number), body, body, whole.Span.Slice(sizeof(int), TagBytes));
        return whole;
    }

    /// <summary>Includes the empty block that ends the file, which must be authentic too.</summary>
    private static IEnumerable<SealedBlock> BlocksOf(StoreReader file)
    {
        bool isEnd = false;
        for (long number = 0; !isEnd; number++)
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(file.Take(sizeof(int)));
            byte[] tag = file.Take(TagBytes);
            var block = new SealedBlock(number, tag, length is >= 0 and <= MaxBlockBytes
                ? file.Take(length)
                : throw file.Damaged($"block {number} has an impossible length"));
            isEnd = block.IsEnd;
            yield return block;
        }
    }

    /// <summary>Replaces the content of a buffer with that of some blocks, and returns the buffer.</summary>
    private static MemoryStream Open(
        StoreReader file, AesGcm cipher, ReadOnlySpan<SealedBlock> blocks, MemoryStream plain)
    {
        plain.SetLength(0);
        foreach ((long number, byte[] tag, byte[] body) in blocks)
        {
            try
            {
                cipher.Decrypt(Nonce(number), body, tag, body);
                using var inflate = new DeflateStream(new MemoryStream(body), CompressionMode.Decompress);
                inflate.CopyTo(plain);
            }
            catch (AuthenticationTagMismatchException)
            {
                throw file.Damaged($"block {number} was changed, or the file was renamed");
            }
            catch (InvalidDataException)
            {
                throw file.Damaged($"block {number} cannot be decompressed");
            }
        }

        return plain;
    }

    private IEnumerable<ReadOnlyMemory<byte>> Seal(
        string name, byte[] salt, IEnumerable<ReadOnlyMemory<byte>> blocks, Func<bool>? isUrgent)
    {
        byte[] header = [.. Magic, .. salt, .. Fingerprint(key, salt)];
        yield return header;
        using var cipher = new AesGcm(key.Derive(salt, name), TagBytes);
        using var buffer = new MemoryStream();
        long number = 0;
        foreach (ReadOnlyMemory<byte> block in blocks.Append(default))
        {
            var level = isUrgent?.Invoke() == true ? CompressionLevel.NoCompression : CompressionLevel.Fastest;
            yield return SealBlock(block.Span, level, cipher, number++, buffer);
        }
    }

    private BackupKey? KeyOf(byte[] salt, byte[] fingerprint) =>
        OtherKeys.Prepend(key).FirstOrDefault(candidate => fingerprint.SequenceEqual(Fingerprint(candidate, salt)));

    /// <returns>The key of the file's blocks.</returns>
    private byte[] ReadHeader(StoreReader file, string name)
    {
        if (!Magic.SequenceEqual(file.Take(Magic.Length)))
        {
            throw file.Damaged("its header is not that of a backup that this release of netcd can read");
        }

        byte[] salt = file.Take(SaltBytes);
        byte[] found = file.Take(SHA256.HashSizeInBytes);
        if (KeyOf(salt, found) is { } fitting)
        {
            return fitting.Derive(salt, name);
        }

        string problem = found.SequenceEqual(Fingerprint(BackupKey.None, salt))
            ? "was written without a key: leave out --key-file"
            : (key == BackupKey.None
                ? "is encrypted: name its key with --key-file"
                : "was encrypted with another key: add that with a further --key-file")
                + " (if there is no such key, the file's header is damaged)";
        throw new IOException($"{name} in {store.Location} {problem}", new InvalidDataException(problem))
            .Because(FailureCause.Key);
    }

    private readonly record struct SealedBlock(long Number, byte[] Tag, byte[] Body)
    {
        public bool IsEnd => Body.Length == 0;
    }
}
