namespace Netcd.Backup.Catalog;

/// <summary>A file with the changes between two positions. One without changes says that time has passed.</summary>
/// <param name="After">Position before its first change.</param>
/// <param name="Last">Position at its end.</param>
/// <param name="Revision">Revision of the store at its end.</param>
/// <param name="From">Start of a period in which the source was known to be up to date.</param>
/// <param name="To">End of that period: this segment and those before it hold all that was committed until then.</param>
internal sealed record Segment(long After, long Last, long Revision, DateTimeOffset From, DateTimeOffset To)
{
    /// <summary>Name of the file.</summary>
    public string Name => $"changes-{BackupTime.ToName(From)}-{BackupTime.ToName(To)}-{After}-{Last}-{Revision}";

    /// <summary>A name that sorts before this segment, all later segments and all full copies.</summary>
    internal string ListingStart => ListingStartAt(From);

    /// <summary>Returns a name that sorts before the segments from a time on, and before all other files.</summary>
    internal static string ListingStartAt(DateTimeOffset time) => $"changes-{BackupTime.ToName(time)}";

    /// <summary>Reads a name; null for that of another file.</summary>
    internal static Segment? Parse(string name) =>
        name.Split('-') is ["changes", _, _, _, _, _] parts && BackupTime.TryParseName(parts[1], out DateTimeOffset from) && BackupTime.TryParseName(parts[2], out DateTimeOffset to)
        && long.TryParse(parts[3], out long after) && long.TryParse(parts[4], out long last) && long.TryParse(parts[5], out long revision)
            ? new(after, last, revision, from, to)
            : null;
}
