namespace Netcd.Storage.Disk;

/// <summary>A read-only view of a file that follows its growth. Thread-safe for reading; disposing it invalidates every span handed out.</summary>
public interface IFileMapping : IDisposable
{
    /// <summary>Bytes the view can cover at most.</summary>
    long Reserved { get; }

    /// <summary>
    /// The address of the first byte if the view is real memory that never moves, and otherwise 0. Reads through it
    /// must follow the rules of <see cref="Slice"/>, but are not checked.
    /// </summary>
    nint Address => 0;

    /// <summary>Tells which bytes are in memory, or is null if the system does not say.</summary>
    internal IPageCache? Cache => null;

    /// <summary>
    /// Returns a range of bytes without copying. The range must be inside the file, because a real mapping faults past
    /// its end.
    /// </summary>
    ReadOnlySpan<byte> Slice(long offset, int length);
}
