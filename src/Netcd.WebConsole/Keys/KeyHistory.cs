using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Checks;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Cluster;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Keys;

/// <summary>Finds what keys were. Each call looks at a bounded part of the past.</summary>
/// <param name="client">Makes the calls.</param>
/// <param name="insight">Knows when revisions were made; null: nobody does.</param>
internal sealed class KeyHistory(EtcdClient client, IMemberInsight? insight)
{
    private const int MostChanges = 200;
    private const int MostDeletions = 50_000;
    private const int MaxScans = 10;
    private const int MostBytes = 16 << 20;

    /// <summary>How far back a scan goes, in revisions: a server goes through all of them, whatever keys they are about.</summary>
    private const long Reach = 200_000;

    private readonly KeyReader _reader = new(client);

    /// <summary>The changes of a key. Those since its creation are read one by one, which costs a server next to nothing; what was before, by a scan.</summary>
    /// <exception cref="RpcException">The cluster does not answer, or the key is not for this user.</exception>
    public async Task<HistoryAnswer> ReadAsync(ByteString key, CancellationToken cancellation)
    {
        var changes = new List<ChangeAnswer>();
        long revision = 0;
        long newest = 0;
        for (long bytes = 0; ;)
        {
            RangeResponse found;
            try
            {
                found = await _reader.GetAsync(new RangeRequest { Key = key, Revision = revision }, cancellation);
            }
            catch (RpcException e) when (revision > 0 && e.Code == RpcStatusCode.OutOfRange)
            {
                // Only the scan can tell at which revision the compaction was.
                break;
            }

            newest = newest == 0 ? found.Header.Revision : newest;
            if (found.Kvs is not [var pair])
            {
                break;
            }

            changes.Add(Of(pair));
            bytes += pair.Value.Length;
            revision = pair.ModRevision - 1;
            if (changes.Count >= MostChanges || bytes > MostBytes)
            {
                return new HistoryAnswer(0, changes, false) { IsLocal = _reader.IsLocal };
            }

            if (pair.Version == 1)
            {
                break;
            }
        }

        // The rest comes from a watch, which needs a leader.
        if (_reader.IsLocal)
        {
            return new HistoryAnswer(0, changes, false) { IsLocal = true };
        }

        return await ReadBeforeAsync(key, changes, revision == 0 && changes.Count == 0 ? newest : revision, cancellation);
    }

    /// <summary>Keys of some ranges that were deleted and are still gone.</summary>
    /// <param name="ranges">The keys to look at.</param>
    /// <param name="before">Only deletions before this revision count.</param>
    /// <param name="limit">The largest number of keys to list.</param>
    /// <param name="perDeletion">The largest number of keys to list for one revision.</param>
    /// <param name="cancellation">Cancels the search.</param>
    /// <exception cref="RpcException">The cluster does not answer, or the keys are not for this user.</exception>
    /// <exception cref="ConsoleException">The cluster has no quorum.</exception>
    public async Task<DeletedKeysAnswer> FindDeletedAsync(
        IReadOnlyList<KeyRange> ranges, long before, int limit, int perDeletion, CancellationToken cancellation)
    {
        var deletions = new NewestEvents(MostDeletions, MostBytes);
        var scan = new RevisionScan(client, isNetcd: insight is not null);
        (long from, long bytes, bool isWhole) = (1, 0, ranges.Count <= MaxScans);
        foreach (KeyRange range in ranges.Take(MaxScans))
        {
            var count = new RangeRequest { Key = range.Start, RangeEnd = range.End, CountOnly = true };
            long newest = Math.Min(before - 1, (await _reader.GetAsync(count, cancellation)).Header.Revision);
            from = _reader.IsLocal ? throw ConsoleException.NeedsQuorum("Deleted keys") : Math.Max(1, newest - Reach);
            isWhole &= await scan.ReadAsync(range, from, newest, onlyDeletions: true, Take, cancellation);
        }

        bool Take(Event change)
        {
            // Of large values only the beginning of the list is worth the memory.
            bool fits = change.PrevKv is { } last && (bytes += last.Value.Length) < MostBytes;
            change.PrevKv = fits ? change.PrevKv : null;
            deletions.Add(change);
            return true;
        }

        var latest = new List<DeletedKey>();
        Event[] gone =
        [
            .. deletions.NewestFirst
                .DistinctBy(static change => change.Kv.Key)
                .OrderByDescending(static change => change.Kv.ModRevision)
                .ThenBy(static change => change.Kv.Key, KeyAccess.KeyOrder),
        ];
        var sizes = gone.CountBy(static change => change.Kv.ModRevision).ToDictionary();
        var listed = new Dictionary<long, int>();
        bool HasRoom(Event change) => listed.GetValueOrDefault(change.Kv.ModRevision) < perDeletion;
        foreach (Event[] part in gone.Where(HasRoom).Chunk(100))
        {
            // Some are back.
            TxnResponse now = await client.Kv.Txn()
                .Then([.. part.Select(static e => Operation.Of(new RangeRequest { Key = e.Kv.Key, CountOnly = true }))])
                .CommitAsync(cancellation);
            foreach (Event change in part.Where((e, i) => now.Responses[i].ResponseRange.Count == 0 && HasRoom(e)))
            {
                long revision = change.Kv.ModRevision;
                listed[revision] = listed.GetValueOrDefault(revision) + 1;
                latest.Add(DeletedKeyOf(change) with { DeletionSize = sizes[revision] });
            }

            if (latest.Count > limit)
            {
                return new DeletedKeysAnswer(scan.CompactedAt, latest[..limit], false);
            }
        }

        isWhole &= deletions.IsComplete;
        return new DeletedKeysAnswer(scan.CompactedAt, latest, isWhole && (from == 1 || scan.CompactedAt > from));
    }

    private ChangeAnswer Of(KeyValue pair) =>
        new(pair.ModRevision, "put", pair.Value.ToByteArray(), pair.Version, LeaseIds.ToText(pair.Lease)) { At = TimeOf(pair.ModRevision) };

    private ChangeAnswer Of(Event change) => change.Type == Event.Types.EventType.Delete
        ? new ChangeAnswer(change.Kv.ModRevision, "delete", null, 0, null) { At = TimeOf(change.Kv.ModRevision) }
        : Of(change.Kv);

    private DeletedKey DeletedKeyOf(Event change) =>
        new(change.Kv.Key.ToByteArray(), change.Kv.ModRevision, change.PrevKv?.Value.ToByteArray())
        {
            At = TimeOf(change.Kv.ModRevision),
            Lease = LeaseIds.ToText(change.PrevKv?.Lease ?? 0),
            IsTerminating = change.PrevKv is { } last && KubernetesDeletion.IsPending(last),
        };

    private long? TimeOf(long revision) => insight?.TimeOf(revision)?.ToUnixTimeMilliseconds();

    /// <summary>Adds the changes up to a revision that is compacted, or at which the key did not exist.</summary>
    private async Task<HistoryAnswer> ReadBeforeAsync(ByteString key, List<ChangeAnswer> changes, long until, CancellationToken cancellation)
    {
        var scan = new RevisionScan(client, isNetcd: insight is not null);
        var before = new NewestEvents(MostChanges, MostBytes - changes.Sum(static known => known.Value?.Length ?? 0));
        long from = Math.Max(1, until - Reach);
        bool isWhole = until == 0 || await scan.ReadAsync(
            new EtcdBytes(key),
            from,
            until,
            onlyDeletions: false,
            change =>
            {
                before.Add(change);
                return true;
            },
            cancellation);
        changes.AddRange(before.NewestFirst.Select(Of));
        isWhole &= before.IsComplete;
        KeyValue? oldest = isWhole ? await scan.ReadInitialAsync(key, from, cancellation) : null;
        if (oldest is not null && oldest.ModRevision <= until)
        {
            changes.Add(Of(oldest));
        }

        return new HistoryAnswer(scan.CompactedAt, changes, isWhole && (from == 1 || scan.CompactedAt > from));
    }
}
