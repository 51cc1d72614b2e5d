namespace Netcd.Storage.Disk;

/// <summary>
/// An open file. Reads and writes at different offsets may run concurrently. The other members are not thread-safe.
/// </summary>
public interface IDiskFile : IDisposable
{
    /// <summary>The path with which the file was opened.</summary>
    string Path { get; }

    /// <summary>Current length in bytes.</summary>
    long Length { get; }

    /// <summary>Reads up to <paramref name="buffer"/>.Length bytes; fewer only at the end of the file.</summary>
    /// <returns>Bytes read.</returns>
    int Read(Span<byte> buffer, long offset);

    /// <summary>Writes all of <paramref name="data"/>. Not durable before a sync.</summary>
    void Write(ReadOnlySpan<byte> data, long offset);

    /// <summary>
    /// Returns whether a path is known to lead to no file, or to another file than this one. Thread-safe, also while
    /// the file is being closed.
    /// </summary>
    bool IsMissingAt(string location) => false;

    /// <summary>Hints that a range will be read soon. It does not wait for the read.</summary>
    void Prefetch(long offset, long length)
    {
    }

    /// <summary>
    /// Hints that a range should be written to disk now, which shortens the next sync. It guarantees nothing.
    /// </summary>
    void StartWriteBack(long offset, long length)
    {
    }

    /// <summary>Truncates the file or extends it with zeros.</summary>
    void SetLength(long length);

    /// <summary>Reserves blocks up to <paramref name="length"/> and extends the file to it with zeros (fallocate, or a plain extension where the file system lacks it). Never shrinks.</summary>
    void Allocate(long length);

    /// <summary>Makes content and length durable (fdatasync). After a failure nothing about the file may be trusted.</summary>
    void SyncData();

    /// <summary>Makes content and all metadata durable (fsync). After a failure nothing about the file may be trusted.</summary>
    void Sync();

    /// <summary>Takes an advisory lock without waiting. The lock is released when the file is closed.</summary>
    /// <returns>False when another process (or open file) holds it.</returns>
    bool TryLock(LockKind kind, bool exclusive);

    /// <summary>
    /// Maps the file for reading and reserves address space for growth. Later writes and growth are visible through the
    /// mapping.
    /// </summary>
    /// <param name="reserve">Largest length in bytes that the mapping has to cover.</param>
    IFileMapping Map(long reserve);
}
