namespace Netcd.Backup.Catalog;

/// <summary>
/// A set of timelines that continue each other according to their names. This is a reason to ask, and never a proof;
/// see <see cref="Comparison"/>. A cluster that is bootstrapped or restored with the same flags gets the same ID.
/// </summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Generation">How often a cluster with that ID has started over in this location.</param>
internal readonly record struct History(ulong ClusterId, int Generation)
{
    /// <summary>Assigns each timeline to its history.</summary>
    /// <param name="timelines">In the order of <see cref="TimelineId.AllIn"/>.</param>
    public static Dictionary<TimelineId, History> OfEach(TimelineExtent[] timelines)
    {
        Dictionary<TimelineId, History> histories = [];
        foreach (IGrouping<ulong, TimelineExtent> cluster in timelines.GroupBy(static t => t.Id.ClusterId))
        {
            int newest = 0;
            List<TimelineExtent> inNewest = [];
            foreach (TimelineExtent timeline in cluster)
            {
                int generation = timeline.Id.Generation
                    ?? (inNewest.Any(earlier => StartsOver(timeline, earlier)) ? newest + 1 : newest);
                histories[timeline.Id] = new(cluster.Key, generation);
                if (generation > newest)
                {
                    (newest, inNewest) = (generation, []);
                }

                if (generation == newest)
                {
                    inNewest.Add(timeline);
                }
            }
        }

        return histories;
    }

    /// <summary>
    /// Infers a break for timelines of earlier releases, whose names have no generation: the timeline begins below the
    /// end of one that had already ended. For one member, the numbers prove that order. Otherwise only clocks can.
    /// </summary>
    private static bool StartsOver(TimelineExtent timeline, TimelineExtent earlier)
    {
        TimelineId id = timeline.Id;
        bool isSameMember = id.MemberId != 0 && id.MemberId == earlier.Id.MemberId;
        return timeline.First is { } first && id.Number > earlier.Id.Number
            && (isSameMember || id.Began > earlier.End)
            && earlier.IsBeyond(id.MemberId, first.Position, first.Revision);
    }
}
