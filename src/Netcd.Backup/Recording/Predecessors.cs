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

    /// <summary>Returns the cluster's newest generation if the source continues it, or else the next one.</summary>
    public async Task<int> GenerationAsync(ulong cluster, ulong member, ChangeBuffer changes, CancellationToken stop)
    {
        TimelineExtent[] own = [.. timelines.Where(timeline => timeline.Id.ClusterId == cluster)];
        Dictionary<TimelineId, History> histories = History.OfEach(own);
        int newest = histories.Values.Max(static history => (int?)history.Generation) ?? 0;
        TimelineExtent[] latest = [.. own.Where(timeline => histories[timeline.Id].Generation == newest)];
        if (!latest.Any(timeline => timeline.IsBeyond(member, changes.Start, changes.StartRevision))
            && !await LacksLastWriteAsync(latest, stop))
        {
            return newest;
        }

        context.Log.Warn(
            "the cluster does not continue the history in the backup location; the earlier backups will not expire",
            [("revision", changes.StartRevision), ("backed-up-revision", latest.Max(static t => t.Revision))]);
        return newest + 1;
    }

    /// <summary>Detects a cluster that started over and has already passed the revision of the old one.</summary>
    private async Task<bool> LacksLastWriteAsync(TimelineExtent[] latest, CancellationToken stop)
    {
        if (latest.MaxBy(static timeline => timeline.LastWrite?.Revision) is not { LastWrite: { } segment } furthest)
        {
            return false;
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
            return false;
        }

        return writes.Record is { } put && await context.Source.LacksAsync(KeyValue.Parser.ParseFrom(put), stop);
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
