using System.Buffers;
using System.Globalization;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Snapshots;

/// <summary>Manages a member's <c>snap</c> directory. Not thread-safe.</summary>
/// <param name="disk">The disk that holds the directory.</param>
/// <param name="directory">The path of the directory, which must exist.</param>
/// <param name="clock">Clock for durations.</param>
/// <param name="log">The log.</param>
/// <param name="metrics">Records durations, if it is not null.</param>
internal sealed class SnapshotDirectory(IDisk disk, string directory, TimeProvider clock, ILog log, SnapshotMetrics? metrics = null)
{
    private const string Suffix = ".snap";
    private const int Digits = 16;
    private const string DatabaseSuffix = ".snap.db";
    private const string Database = "db";
    private const string TemporaryPrefix = "tmp";
    private const string DefragmentPrefix = "db.tmp";

    /// <summary>Path of the database that came with a received snapshot.</summary>
    /// <param name="index">Index of the snapshot.</param>
    public string DatabasePath(ulong index) => DatabasePath(directory, index);

    /// <summary>Path of the database that came with a received snapshot.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="index">Index of the snapshot.</param>
    public static string DatabasePath(string directory, ulong index) => Path.Combine(directory, $"{index:x16}{DatabaseSuffix}");

    /// <summary>Saves a snapshot durably. A snapshot with index 0 is ignored.</summary>
    /// <exception cref="IOException">The disk failed. No partial file is left under the final name.</exception>
    public void Save(RaftSnapshot snapshot) => Save(snapshot, output => output.Write(snapshot.Data.Span));

    /// <summary>
    /// Durably saves a snapshot whose content is generated while it is written. A snapshot with index 0 is ignored.
    /// </summary>
    /// <param name="snapshot">The snapshot's metadata.</param>
    /// <param name="content">
    /// Writes the content. It is called several times and must write the same bytes each time.
    /// </param>
    /// <exception cref="IOException">The disk failed. No partial file is left under the final name.</exception>
    public void Save(RaftSnapshot snapshot, Action<IBufferWriter<byte>> content)
    {
        if (snapshot.Index == 0)
        {
            return;
        }

        long began = clock.GetTimestamp();
        string name = $"{snapshot.Term:x16}-{snapshot.Index:x16}";
        string temporary = Path.Combine(directory, $"{TemporaryPrefix}-{name}");
        long syncBegan;
        disk.Delete(temporary);
        using (IDiskFile file = disk.Open(temporary, OpenMode.CreateNew))
        {
            SnapshotFile.Write(file, snapshot, content);
            metrics?.MarshalSeconds.Observe(clock.GetElapsedTime(began).TotalSeconds);
            syncBegan = clock.GetTimestamp();
            file.Sync();
        }

        disk.Rename(temporary, Path.Combine(directory, name + Suffix));
        disk.SyncDirectory(directory);
        metrics?.SyncSeconds.Observe(clock.GetElapsedTime(syncBegan).TotalSeconds);
        metrics?.SaveSeconds.Observe(clock.GetElapsedTime(began).TotalSeconds);
    }

    /// <summary>Loads the newest readable snapshot. Newer unreadable files are renamed to <c>.broken</c>.</summary>
    /// <returns>Null if there is none.</returns>
    public RaftSnapshot? LoadNewest() => LoadNewest(static _ => true);

    /// <summary>
    /// Loads the newest readable snapshot that has a mark in the WAL. Newer unreadable files are renamed to
    /// <c>.broken</c>.
    /// </summary>
    /// <param name="marks">From <see cref="WalReader.ValidSnapshotMarks"/>.</param>
    /// <returns>Null if there is none.</returns>
    public RaftSnapshot? LoadNewest(IReadOnlyCollection<WalSnapshotMark> marks) =>
        LoadNewest(s => marks.Contains(new WalSnapshotMark(s.Index, s.Term)));

    /// <summary>
    /// Finds the newest readable snapshot that has a mark in the WAL, without changing any file. Call
    /// <see cref="TidyUp"/> once the member is allowed to start.
    /// </summary>
    /// <param name="marks">From <see cref="WalReader.ValidSnapshotMarks"/>.</param>
    public SnapshotSearch Search(IReadOnlyCollection<WalSnapshotMark> marks) =>
        Search(s => marks.Contains(new WalSnapshotMark(s.Index, s.Term)));

    /// <summary>
    /// Renames the files that a search could not read to <c>.broken</c>, and deletes leftovers of unfinished
    /// defragmentation.
    /// </summary>
    public void TidyUp(SnapshotSearch found)
    {
        RemoveDefragmentLeftovers();
        foreach (string path in found.Unreadable)
        {
            string broken = path + ".broken";
            disk.Rename(path, broken);
            log.Warn("renamed to a broken snap file", [("path", path), ("broken-path", broken)]);
        }
    }

    /// <summary>
    /// Finds the newest readable snapshot that has a mark in the WAL, or returns null. It changes no file and logs
    /// nothing.
    /// </summary>
    public static RaftSnapshot? FindNewest(IDisk disk, string directory, IReadOnlyCollection<WalSnapshotMark> marks) => disk.List(directory)
        .Where(static name => name.EndsWith(Suffix, StringComparison.Ordinal))
        .Reverse()
        .Select(name => SnapshotFile.Decode(Read(disk, Path.Combine(directory, name)), out _))
        .FirstOrDefault(found => found is not null && marks.Contains(new WalSnapshotMark(found.Index, found.Term)));

    /// <summary>Returns the paths of the snapshot files in a directory, oldest first.</summary>
    public static IEnumerable<string> PathsIn(IDisk disk, string directory) => disk.List(directory)
        .Where(static name => name.EndsWith(Suffix, StringComparison.Ordinal))
        .Select(name => Path.Combine(directory, name));

    /// <summary>Verifies a snapshot file as it is on the disk.</summary>
    /// <param name="disk">The disk that holds the file.</param>
    /// <param name="path">The path of the file.</param>
    /// <param name="bytes">The length of the file.</param>
    /// <returns>The problem, or null if the file is intact.</returns>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    public static string? Scrub(IDisk disk, string path, out long bytes)
    {
        using IDiskFile file = disk.OpenUncached(path);
        byte[] content = new byte[bytes = file.Length];
        try
        {
            file.Read(content, 0);
            return SnapshotFile.Decode(content, out string error) is null ? $"{path} is damaged: {error}" : null;
        }
        catch (IOException e)
        {
            return $"{path} cannot be read: {e.Message}";
        }
    }

    /// <summary>
    /// Returns the highest index in the names of the snapshot files, readable or not, or 0 if there are none.
    /// </summary>
    public ulong NewestIndex() => NewestIndex(disk.List(directory));

    /// <summary>
    /// Returns the index of the newest snapshot file, or 0 if there is none. Skips the files that a search could not
    /// read, because a power cut can leave an empty file whose name proves nothing.
    /// </summary>
    public ulong NewestReadableIndex(SnapshotSearch found) =>
        NewestIndex(disk.List(directory).Where(name => !found.Unreadable.Contains(Path.Combine(directory, name))));

    /// <summary>
    /// Deletes partly received databases and partly written snapshots (<c>tmp*</c>). Call this at startup.
    /// </summary>
    public void RemoveTemporary()
    {
        foreach (string name in disk.List(directory))
        {
            if (name.StartsWith(TemporaryPrefix, StringComparison.Ordinal))
            {
                disk.Delete(Path.Combine(directory, name));
            }
        }
    }

    /// <summary>
    /// Deletes the databases of received snapshots that are older than <paramref name="index"/>, which are no longer
    /// needed.
    /// </summary>
    public void ReleaseDatabases(ulong index)
    {
        foreach (string name in disk.List(directory))
        {
            if (!name.EndsWith(DatabaseSuffix, StringComparison.Ordinal))
            {
                continue;
            }

            if (!ulong.TryParse(name.AsSpan(0, name.Length - DatabaseSuffix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong found))
            {
                log.Error("failed to parse index from filename", [("path", name)]);
            }
            else if (found < index)
            {
                log.Info("found orphaned .snap.db file; deleting", [("path", name)]);
                disk.Delete(Path.Combine(directory, name));
            }
        }
    }

    private static ulong NewestIndex(IEnumerable<string> names) => names.Max(static name =>
        name.Length == (2 * Digits) + 1 + Suffix.Length && name.EndsWith(Suffix, StringComparison.Ordinal)
        && ulong.TryParse(name.AsSpan(Digits + 1, Digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong index) ? index : (ulong?)null) ?? 0;

    private RaftSnapshot? LoadNewest(Func<RaftSnapshot, bool> accept)
    {
        SnapshotSearch found = Search(accept);
        TidyUp(found);
        return found.Snapshot;
    }

    private SnapshotSearch Search(Func<RaftSnapshot, bool> accept)
    {
        IReadOnlyList<string> names = disk.List(directory);
        var unreadable = new List<string>();
        for (int i = names.Count - 1; i >= 0; i--)
        {
            if (names[i].EndsWith(Suffix, StringComparison.Ordinal))
            {
                string path = Path.Combine(directory, names[i]);
                RaftSnapshot? snapshot = SnapshotFile.Decode(Read(disk, path), out string error);
                if (snapshot is null)
                {
                    log.Warn("failed to read a snap file", [("path", path), ("error", error)]);
                    unreadable.Add(path);
                }
                else if (accept(snapshot))
                {
                    return new SnapshotSearch(snapshot, unreadable);
                }
            }
            else if (names[i] != Database && !names[i].StartsWith(DefragmentPrefix, StringComparison.Ordinal))
            {
                log.Warn("found unexpected non-snap file; skipping", [("path", names[i])]);
            }
        }

        return new SnapshotSearch(null, unreadable);
    }

    private void RemoveDefragmentLeftovers()
    {
        foreach (string name in disk.List(directory))
        {
            if (name.StartsWith(DefragmentPrefix, StringComparison.Ordinal))
            {
                log.Info("found orphaned defragmentation file; deleting", [("path", name)]);
                disk.Delete(Path.Combine(directory, name));
            }
        }
    }

    private static byte[] Read(IDisk disk, string path)
    {
        using IDiskFile file = disk.Open(path, OpenMode.Read);
        byte[] content = new byte[file.Length];
        file.Read(content, 0);
        return content;
    }
}
