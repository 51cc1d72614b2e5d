using Netcd.Primitives;
using Netcd.Storage.Disk;

namespace Netcd.Core.Bootstrap;

/// <summary>Finds a member's files one directory level above or below their expected place.</summary>
internal static class NearbyData
{
    private const int MaxEntries = 1000;

    /// <summary>Returns why no cluster may be bootstrapped in a data directory without a WAL, or null.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="dataDirectory">The data directory.</param>
    /// <param name="isUnused">Returns whether the member in another data directory has nothing to lose.</param>
    public static string? FindRefusal(IDisk disk, string dataDirectory, Func<string, bool> isUnused)
    {
        string directory = Path.TrimEndingDirectorySeparator(
            Path.IsPathRooted(dataDirectory) ? dataDirectory : Path.GetFullPath(dataDirectory));
        string member = directory + "/member";

        // An operator or an earlier start that has created this directory has chosen the place.
        bool isChosen = disk.DirectoryExists(member);
        string[] candidates = isChosen
            ? [member]
            :
            [
                DiskExtensions.ParentOf(directory),
                .. Try(() => disk.List(directory), []).Take(MaxEntries)
                    .Where(static name => !name.Split('.').Intersect(["removed", "damaged", "divergent"]).Any())
                    .Select(name => $"{directory}/{name}"),
            ];
        string? other = Array.Find(candidates, each => HasStoppedMember(disk, each + "/member") && !isUnused(each));
        string? way = other is not null
            ? $"{other} has. Start this member with --data-dir={ShellText.Quote(other)}"
            : !isChosen && HasStoppedMember(disk, directory)
                ? "it has the content of a member directory. Move those files one level down with "
                    + $"`cd {ShellText.Quote(directory)} && mkdir member && mv snap wal member/`"
                : null;
        return way is null ? null
            : $"refusing to bootstrap an empty cluster: {directory} has no member's data, but {way}. For a new "
                + "cluster, " + (isChosen ? "move that data elsewhere" : $"run `mkdir -p {ShellText.Quote(member)}`");
    }

    // Files that are in use belong to another server, whose directory merely happens to be near.
    private static bool HasStoppedMember(IDisk disk, string member) => Try(
        () => disk.FileExists(member + "/snap/db")
            && !disk.List(member + "/wal").Any(name => disk.IsLocked($"{member}/wal/{name}")),
        false);

    private static T Try<T>(Func<T> look, T otherwise)
    {
        try
        {
            return look();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // What this user cannot read is not this member's data.
            return otherwise;
        }
    }
}
