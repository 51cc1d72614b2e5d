namespace Netcd.Backup.Stores;

/// <summary>Holds files named <c>FOLDER/FILE</c>. Calls block; every failure is an <see cref="IOException"/>. Thread-safe.</summary>
internal interface IBackupStore
{
    /// <summary>The folder or URL, for messages.</summary>
    string Location { get; }

    /// <summary>The names in a folder, in any order; for <c>""</c> those of the folders.</summary>
    IReadOnlyList<string> List(string folder);

    /// <summary>Lists a folder, but may leave out files whose names sort before <paramref name="name"/>.</summary>
    IReadOnlyList<string> ListAfter(string folder, string name) => List(folder);

    /// <summary>The bytes of the files in a folder, or 0 if the store cannot tell.</summary>
    internal long SizeOf(string folder) => 0;

    /// <summary>Writes or replaces a file, which appears whole and durably or not at all.</summary>
    /// <param name="name">The file.</param>
    /// <param name="pieces">Its content. A piece is valid until the next one is asked for.</param>
    void Write(string name, IEnumerable<ReadOnlyMemory<byte>> pieces);

    /// <summary>Reads a part of a file.</summary>
    /// <returns>Bytes read; fewer than asked for only at the end.</returns>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    int Read(string name, long offset, Span<byte> buffer);

    /// <summary>Deletes a file, if it is there.</summary>
    void Delete(string name);

    /// <summary>Deletes a folder that holds nothing but what unfinished writes have left.</summary>
    void DeleteIfEmpty(string folder);
}
