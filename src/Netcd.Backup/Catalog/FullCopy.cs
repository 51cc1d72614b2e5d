namespace Netcd.Backup.Catalog;

/// <summary>A file with the whole database.</summary>
/// <param name="Position">Of the last change in it.</param>
/// <param name="Revision">Revision of the store.</param>
/// <param name="Time">When it was taken; nothing in it is younger.</param>
/// <param name="Size">Bytes of the database before compression.</param>
internal sealed record FullCopy(long Position, long Revision, DateTimeOffset Time, long Size)
{
    /// <summary>Name of the file.</summary>
    public string Name => $"full-{BackupTime.ToName(Time)}-{Position}-{Revision}-{Size}";

    /// <summary>Reads a name; null for that of another file.</summary>
    internal static FullCopy? Parse(string name) =>
        name.Split('-') is ["full", _, _, _, _] parts && BackupTime.TryParseName(parts[1], out DateTimeOffset time)
        && long.TryParse(parts[2], out long position) && long.TryParse(parts[3], out long revision) && long.TryParse(parts[4], out long size)
            ? new(position, revision, time, size)
            : null;
}
