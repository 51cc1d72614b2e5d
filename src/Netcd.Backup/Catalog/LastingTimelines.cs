using Netcd.Backup.Format;

namespace Netcd.Backup.Catalog;

/// <summary>Finds the timelines that will not expire, because the newest one is not proven to contain them.</summary>
internal static class LastingTimelines
{
    /// <summary>Returns the bytes that each such timeline occupies now.</summary>
    /// <exception cref="IOException">The store cannot be listed.</exception>
    public static Dictionary<TimelineId, long> Of(BackupCatalog catalog, BackupArchive archive) =>
        catalog.Extents.LastOrDefault(static extent => extent.First is not null) is { } newest
            ? RivalsOf(newest, catalog, archive)
                .ToDictionary(static rival => rival.Id, rival => archive.Store.SizeOf(rival.Id.Folder))
            : [];

    private static TimelineExtent[] RivalsOf(TimelineExtent newest, BackupCatalog catalog, BackupArchive archive)
    {
        try
        {
            var comparison = new Comparison(catalog, archive);
            comparison.RequireKey();
            return [.. comparison.RivalsOf(newest.Id, comparison.Of(newest.Id), newest.Revision)];
        }
        catch (IOException)
        {
            // A list needs neither the key nor permission to read. The names have what was known at each beginning.
            return [.. catalog.Extents.Where(other => other.Revision > 1 && GroupOf(other.Id) != GroupOf(newest.Id))];
        }

        (History, int) GroupOf(TimelineId id) => (catalog.HistoryOf(id), id.Epoch);
    }
}
