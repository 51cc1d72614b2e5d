using Netcd.Backup.Format;

namespace Netcd.Backup.Catalog;

/// <summary>Deletes one timeline at an operator's request. Calls block, and fail with an IOException.</summary>
internal sealed class TimelineDeletion(BackupCatalog catalog, BackupArchive archive, Timeline timeline)
{
    public TimelineExtent Extent { get; } = TimelineExtent.Of(timeline);

    /// <summary>Whether it has a full copy or a change, even one that cannot be restored.</summary>
    public bool HasData => Extent.First is not null || Extent.HasWrites;

    /// <summary>Returns another timeline that is proven to contain this one, and whose end can be read.</summary>
    /// <param name="progress">Is called with the files that were read, and the number of all.</param>
    public TimelineId? FindContainer(Action<long, long> progress)
    {
        var comparison = new Comparison(catalog, archive);
        comparison.RequireKey();
        return catalog.Chains.Reverse().DistinctBy(static chain => chain.Timeline).FirstOrDefault(end =>
            end.Timeline != timeline.Id && end.LastRevision >= Extent.Revision
            && comparison.Of(end.Timeline).Of(timeline.Id).Through >= Math.Max(1, Extent.Revision)
            && IsReadable(end, progress))?.Timeline;
    }

    /// <summary>Deletes the newest files first, so that an interruption leaves a shorter timeline.</summary>
    /// <param name="progress">Is called with the files that were deleted, and the number of all.</param>
    public void Run(Action<long, long> progress)
    {
        string[] names =
        [
            .. timeline.Segments.Select(static segment => (segment.Name, Time: segment.To))
                .Concat(timeline.Copies.Select(static copy => (copy.Name, copy.Time)))
                .OrderByDescending(static file => file.Time).Select(static file => file.Name),
            .. timeline.Lineages, .. timeline.Notes, .. timeline.Period is { } period ? [period.Name] : (string[])[],
        ];
        for (int i = 0; i < names.Length; i++)
        {
            archive.Store.Delete(timeline.Id.PathOf(names[i]));
            progress(i + 1, names.Length);
        }

        archive.Store.DeleteIfEmpty(timeline.Id.Folder);
    }

    private bool IsReadable(Chain chain, Action<long, long> progress)
    {
        string[] names = [chain.Copy.Name, .. chain.Segments.Select(static segment => segment.Name)];
        try
        {
            for (int i = 0; i < names.Length; i++)
            {
                foreach (ReadOnlyMemory<byte> _ in archive.Read(chain.Timeline.PathOf(names[i])))
                {
                    progress(i, names.Length);
                }
            }

            return true;
        }
        catch (IOException e) when (BackupArchive.IsLost(e))
        {
            return false;
        }
    }
}
