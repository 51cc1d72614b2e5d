using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Core.Backend;
using Netcd.Protocol.Mvcc;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>The timelines that exist before a new one begins. Decides whether the new one continues them.</summary>
/// <remarks>
/// They must be listed before the source confirms that it is up to date. A source with the same history then has
/// everything that they contain, so the comparison needs no clock.
/// </remarks>
internal sealed class Predecessors(RecordingContext context, TimelineExtent[] timelines)
{
    /// <summary>The number for the new timeline.</summary>
    public long NextNumber => (timelines.LastOrDefault()?.Id.Number ?? 0) + 1;

    /// <summary>Lists the store. Blocks.</summary>
    /// <exception cref="IOException">The store failed, or its backups were written with another key.</exception>
    public static Predecessors Read(RecordingContext context)
    {
        IBackupStore store = context.Archive.Store;
        TimelineExtent[] timelines =
            [.. TimelineId.AllIn(store).Select(id => TimelineExtent.Of(Timeline.Read(store, id)))];

        // A key that was mistyped or left out would otherwise show on the day of the restore.
        TimelineExtent? newest = timelines.LastOrDefault(static timeline => timeline.First is not null);
        return newest is not null && context.Archive.HasOtherKey(newest.Id.PathOf(newest.First!.Name))
            ? throw new IOException(
                $"the backups in {store.Location} were written with another key setting: "
                + "use the key file that they were written with, or a new location")
            : new(context, timelines);
    }

    /// <summary>Returns the generation and the epoch of the new timeline. See <see cref="TimelineId"/>.</summary>
    public async Task<(int Generation, int Epoch)> PlaceAsync(
        ulong cluster, ulong member, ChangeBuffer changes, CancellationToken stop)
    {
        TimelineExtent[] own = [.. timelines.Where(timeline => timeline.Id.ClusterId == cluster)];
        Dictionary<TimelineId, History> histories = History.OfEach(own);
        int newest = histories.Values.Max(static history => (int?)history.Generation) ?? 0;
        TimelineExtent[] latest = [.. own.Where(timeline => histories[timeline.Id].Generation == newest)];
        long recorded = latest.Max(static timeline => (long?)timeline.Revision) ?? 0;
        bool isBehind = latest.Any(timeline => timeline.IsBeyond(member, changes.Start, changes.StartRevision));

        // The last put reveals a cluster that started over and has already passed the revision of the old one.
        KeyValue? put = isBehind ? null : await ReadLastPutAsync(latest);
        if (isBehind || (put is not null && await context.Source.LacksAsync(put, stop)))
        {
            Warn("the cluster does not continue the history in the backup location");
            return (newest + 1, 0);
        }

        int epoch = latest.Max(static timeline => (int?)timeline.Id.Epoch) ?? 0;
        bool hasGap = recorded > 0 && recorded < changes.StartRevision;
        if (hasGap && await context.Source.HasCompactedAsync(recorded, put, stop))
        {
            Warn("a compaction hides whether the cluster continues the history in the backup location");
            epoch++;
        }

        return (newest, epoch);

        void Warn(string cause) => context.Log.Warn(
            $"{cause}; the earlier backups will not expire",
            [("revision", changes.StartRevision), ("backed-up-revision", recorded)]);
    }

    /// <summary>Returns the timeline with the data that a cluster lacks if it began empty, or null for none.</summary>
    /// <param name="id">The new timeline.</param>
    /// <param name="revision">The revision at which it begins.</param>
    /// <param name="stop">Cancels the comparison with the source.</param>
    public async Task<TimelineId?> FindAbandonedAsync(TimelineId id, long revision, CancellationToken stop)
    {
        Dictionary<TimelineId, History> histories = History.OfEach(timelines);
        ILookup<bool, TimelineExtent> isOwn = timelines.Where(static timeline => timeline.First is not null)
            .ToLookup(t => t.Id.ClusterId == id.ClusterId && histories[t.Id].Generation == id.Generation);
        long began = isOwn[true].FirstOrDefault()?.First!.Revision ?? revision;

        // After a split, either side can start a new generation, although both kept their data. The generation's
        // first timeline may then be the other side's, so a member is compared with its own timelines.
        TimelineExtent? previous =
            isOwn[false].LastOrDefault(t => (t.Id.ClusterId, t.Id.MemberId) == (id.ClusterId, id.MemberId));
        long resumed = isOwn[true].FirstOrDefault(t => t.Id.MemberId == id.MemberId)?.First!.Revision ?? revision;
        if (previous is { Revision: > 1 } && previous.Revision <= resumed
            && !(await ReadLastPutAsync([previous]) is { } put && await context.Source.LacksAsync(put, stop)))
        {
            return null;
        }

        // A cluster with another ID that began at or above the end of a timeline may have been restored from it.
        return isOwn[false].Where(t => t.Revision > (t.Id.ClusterId == id.ClusterId ? 1 : began))
            .MaxBy(static timeline => (timeline.Revision, timeline.Id.Number))?.Id;
    }

    private async Task<KeyValue?> ReadLastPutAsync(TimelineExtent[] latest)
    {
        if (latest.MaxBy(static timeline => timeline.LastWrite?.Revision) is not { LastWrite: { } segment } furthest)
        {
            return null;
        }

        var writes = new LastPut();
        try
        {
            await context.InBackgroundAsync(() =>
            {
                string name = furthest.Id.PathOf(segment.Name);
                foreach (ChangeRecord record in context.Archive.ReadChanges(name))
                {
                    record.ApplyTo(writes);
                }
            });
        }
        catch (IOException e) when (e is FileNotFoundException || BackupArchive.IsDamage(e))
        {
            // A bad old file must not prevent new backups.
            return null;
        }

        return writes.Record is { } put ? KeyValue.Parser.ParseFrom(put) : null;
    }

    private sealed class LastPut : IBackendWriter
    {
        public byte[]? Record { get; private set; }

        public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            if (bucket == BucketId.Key && key.Length == RevisionKey.Length)
            {
                Record = value.ToArray();
            }
        }

        public void Delete(BucketId bucket, ReadOnlySpan<byte> key)
        {
        }
    }
}
