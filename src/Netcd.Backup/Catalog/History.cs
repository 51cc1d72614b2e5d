namespace Netcd.Backup.Catalog;

/// <summary>
/// Identifies a set of timelines that continue each other. The cluster ID is not enough, because a cluster that is
/// bootstrapped again or restored from a snapshot with the same flags gets the same ID.
/// </summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Generation">How often a cluster with that ID has started over in this location.</param>
/// <param name="Rival">The timeline with which a second server with the same IDs began, or null for the first.</param>
internal readonly record struct History(ulong ClusterId, int Generation, TimelineId? Rival = null)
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

        foreach (IGrouping<History, TimelineExtent> history in timelines.ToLookup(timeline => histories[timeline.Id]))
        {
            SeparateRivals([.. history], histories);
        }

        return histories;
    }

    /// <summary>
    /// Tells apart servers with the same IDs that began before either had data. One member records one timeline at a
    /// time, so its next timeline never begins below the end of an earlier one. Any other timeline continues the
    /// furthest one before it, because that is what its recorder has compared it with.
    /// </summary>
    private static void SeparateRivals(TimelineExtent[] timelines, Dictionary<TimelineId, History> histories)
    {
        TimelineExtent furthest = timelines[0];
        for (int i = 1; i < timelines.Length; i++)
        {
            (TimelineId id, FullCopy? first) = (timelines[i].Id, timelines[i].First);
            bool isRival = id.MemberId != 0 && first is not null && timelines.Take(i).Any(earlier =>
                earlier.Id.MemberId == id.MemberId && earlier.IsBeyond(id.MemberId, first.Position, first.Revision));
            histories[id] = isRival ? histories[id] with { Rival = id } : histories[furthest.Id];
            furthest = timelines[i].Revision > furthest.Revision ? timelines[i] : furthest;
        }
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
