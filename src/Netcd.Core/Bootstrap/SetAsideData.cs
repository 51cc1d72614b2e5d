using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Sets a member's data aside, and decides when it is no longer needed. All calls block on the disk.</summary>
/// <remarks>
/// Anything that was set aside may be the last copy of acknowledged writes, whatever the other members report: they may
/// have been rolled back, or forced into a new cluster. The only accepted evidence is a comparison with the data of the
/// member that now runs in the same directory. That evidence names this member, and is void for any other.
/// </remarks>
internal sealed class SetAsideData(IDisk disk, string dataDirectory, ILog log)
{
    /// <summary>The beginning of the name of each database in <see cref="DivergentDirectory"/>.</summary>
    public const string DatabaseName = "db";

    private const string RemovedName = "removed";
    private const string DamagedName = "damaged";
    private const string DivergentName = "divergent";

    /// <summary>The data directory of the latest former member. Earlier ones have a number appended.</summary>
    public string Removed => $"{dataDirectory}/{RemovedName}";

    /// <summary>Returns the directory for databases with different keys. Only an operator empties it.</summary>
    public static string DivergentDirectory(string dataDirectory) => $"{dataDirectory}/{DivergentName}";

    /// <summary>Lists everything that is set aside.</summary>
    /// <param name="current">The member whose data is in the directory now.</param>
    public SetAsideItem[] List(WalMetadata current) =>
    [
        .. FormerMembers().Select(
            path => ItemOf(path, IsRedundant(path, current) ? SetAsideState.Redundant : SetAsideState.Unverified)),
        .. PathsIn($"{dataDirectory}/{DamagedName}", "").Concat(KeptInPlace(dataDirectory, DamagedName))
            .Select(path => ItemOf(path, SetAsideState.Damaged)),
        .. PathsIn(DivergentDirectory(dataDirectory), DatabaseName).Concat(KeptInPlace(dataDirectory, DivergentName))
            .Select(path => ItemOf(path, SetAsideState.Divergent) with
            {
                Writes = disk.FileExists(DivergentWrites.PathOf(path)) ? DivergentWrites.PathOf(path) : null,
            }),
    ];

    /// <summary>Durably moves a damaged file or directory to <c>DATA/damaged</c>, and returns its new path.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public string MoveDamaged(string path) => MoveInto(DamagedName, path);

    /// <summary>Durably moves a database to <see cref="DivergentDirectory"/>, and returns its new path.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public string MoveDivergent(string path) => MoveInto(DivergentName, path);

    /// <summary>Durably moves the stopped member's data to <see cref="Removed"/>, if it has any.</summary>
    /// <param name="walDirectory">The WAL, if it is outside of the member's directory.</param>
    /// <param name="otherNames">Further entries of the data directory that belong to the member.</param>
    /// <exception cref="IOException">The disk failed.</exception>
    public void MoveMember(string? walDirectory, params string[] otherNames)
    {
        string[] names = [.. disk.List(dataDirectory).Intersect(["member", .. otherNames])];
        bool hasWal = walDirectory is not null && WriteAheadLog.Exists(disk, walDirectory);
        if (names.Length == 0 && !hasWal)
        {
            return;
        }

        if (disk.List(Removed).Count > 0)
        {
            Move(Removed, Numbered(Removed));
        }

        disk.CreateDurableDirectory(Removed);
        Array.ForEach(names, name => Move($"{dataDirectory}/{name}", $"{Removed}/{name}"));
        if (hasWal && disk.DirectoryExists(walDirectory!))
        {
            MoveWal(Path.TrimEndingDirectorySeparator(walDirectory!));
        }

        log.Warn(
            "moved the data of a former member aside; keep it, because it may have writes that the cluster lacks",
            [("path", Removed), ("to-read-it", $"etcdutl recover {ShellText.Path(Removed)} --data-dir NEW")]);
    }

    /// <summary>Compares a former member's data with a store, and records it if the store has every write.</summary>
    /// <param name="path">The data directory of the former member.</param>
    /// <param name="current">The member that owns the store.</param>
    /// <param name="store">A store whose writes so far are durable.</param>
    /// <param name="cancellation">Ends the comparison.</param>
    /// <exception cref="IOException">The data cannot be read.</exception>
    public void Compare(string path, WalMetadata current, MvccStore store, CancellationToken cancellation)
    {
        string? doubt = KeptInPlace(path, DivergentName).Any()
            ? "it includes a database whose keys differed"
            : new DataComparison(disk, path).FindDoubt(store, cancellation);
        if (doubt is not null)
        {
            log.Warn($"keep the data that was moved aside, because {doubt}", [("path", path)]);
            return;
        }

        new Markers(disk, path).Write(Marker.ContainedIn, StoredBootstrap.NameOf(current));
        log.Info("this member has every write of the data that was moved aside; you can delete it", [("path", path)]);
    }

    /// <summary>Deletes the data that a member has made redundant, so that removals do not fill the disk.</summary>
    public void DeleteRedundant(WalMetadata current)
    {
        foreach (string path in FormerMembers().Where(path => IsRedundant(path, current)))
        {
            disk.DeleteDirectory(path);
            log.Info("deleted the data of a former member, because its successor has every write", [("path", path)]);
        }
    }

    private bool IsRedundant(string path, WalMetadata current) =>
        new Markers(disk, path)[Marker.ContainedIn] is [var name] && name == StoredBootstrap.NameOf(current);

    private SetAsideItem ItemOf(string path, SetAsideState state) => new(path, SizeOf(path), state);

    private IEnumerable<string> KeptInPlace(string data, string kind) => PathsIn(data + "/member/snap", kind + "-");

    private string MoveInto(string kind, string path)
    {
        string name = Path.GetFileName(path);
        try
        {
            disk.CreateDurableDirectory($"{dataDirectory}/{kind}");
            return Move(path, Numbered($"{dataDirectory}/{kind}/{name}"));
        }
        catch (IOException) when (disk.FileExists(path))
        {
            // The file is on another file system. A copy would need room, and would fail at an unreadable sector.
            return Move(path, Numbered($"{DiskExtensions.ParentOf(path)}/{kind}-{name}"));
        }
    }

    private IEnumerable<string> FormerMembers() => PathsIn(dataDirectory, RemovedName).Where(path =>
        (path == Removed || (path[Removed.Length] == '.' && int.TryParse(path[(Removed.Length + 1)..], out _)))
        && disk.DirectoryExists(path));

    private IEnumerable<string> PathsIn(string directory, string prefix) => disk.List(directory)
        .Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Select(name => $"{directory}/{name}");

    private long SizeOf(string path)
    {
        try
        {
            using IDiskFile? file = disk.FileExists(path) ? disk.Open(path, OpenMode.Read) : null;
            return file?.Length ?? PathsIn(path, "").Sum(SizeOf);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Data that cannot be measured must still be listed.
            return 0;
        }
    }

    private void MoveWal(string directory)
    {
        try
        {
            disk.CreateDurableDirectory(Removed + "/member");
            Move(directory, Removed + "/member/wal");
        }
        catch (IOException) when (disk.DirectoryExists(directory))
        {
            log.Warn(
                $"moved the WAL aside on its own file system; to read the data, copy it to {Removed}/member/wal",
                [("path", MoveWalNearby(directory))]);
        }
    }

    private string MoveWalNearby(string directory)
    {
        try
        {
            return Move(directory, Numbered($"{directory}.{RemovedName}"));
        }
        catch (IOException) when (disk.DirectoryExists(directory))
        {
            // A mount point cannot be renamed. The oldest segment goes first, so that a crash cannot leave a WAL that
            // looks complete but lacks the latest entries.
            string inside = Numbered($"{directory}/{RemovedName}");
            disk.CreateDurableDirectory(inside);
            foreach (string name in disk.List(directory).Where(static name => Path.GetExtension(name) == ".wal"))
            {
                Move($"{directory}/{name}", $"{inside}/{name}");
            }

            return inside;
        }
    }

    private string Numbered(string path)
    {
        IReadOnlyList<string> taken = disk.List(DiskExtensions.ParentOf(path));
        return Enumerable.Range(1, taken.Count + 1).Select(number => $"{path}.{number}")
            .First(candidate => !taken.Contains(Path.GetFileName(candidate)));
    }

    private string Move(string from, string to)
    {
        disk.Rename(from, to);
        disk.SyncDirectory(DiskExtensions.ParentOf(to));
        disk.SyncDirectory(DiskExtensions.ParentOf(from));
        return to;
    }
}
