using System.Text.Json;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Answers;
using Netcd.Primitives;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sessions;

namespace Netcd.WebConsole.Keys;

/// <summary>The call that restores the keys of one deletion.</summary>
internal static class RestoreCall
{
    private const int MaxKeys = 50_000;
    private const int MaxKeyBytes = 8 << 20;
    private const int MaxValueBytesInMemory = 32 << 20;

    /// <summary>Handles <c>POST restore</c>, and <c>GET restore</c>, which only counts the keys.</summary>
    public static async Task<IAnswer> RunAsync(ConsoleExchange exchange, Viewer viewer)
    {
        var kv = new BulkKv(viewer.Client, exchange.Aborted);
        var undeletion = new Undeletion(kv);
        await CollectAsync(exchange, viewer, kv, undeletion);
        ILookup<TombstoneState, Tombstone> keys =
            (await undeletion.InspectAsync(compactedAt: 0)).ToLookup(static gone => gone.State);
        if (keys.Contains(TombstoneState.Compacted))
        {
            throw Compacted();
        }

        int restored = exchange.Method == "POST" ? 0 : keys[TombstoneState.Restorable].Count();
        (int existing, int expired) = (keys[TombstoneState.Exists].Count(), keys[TombstoneState.Expired].Count());
        if (exchange.Method == "POST")
        {
            await RestoreAsync(viewer, [.. keys[TombstoneState.Restorable]], outcome =>
            {
                restored += outcome == WriteOutcome.Written ? 1 : 0;
                existing += outcome == WriteOutcome.Conflict ? 1 : 0;
                expired += outcome == WriteOutcome.LeaseExpired ? 1 : 0;
            });
        }

        return new RestoreAnswer(restored, existing, expired);
    }

    /// <summary>Refuses Kubernetes objects that would harm their cluster, or that it would delete again.</summary>
    /// <exception cref="ConsoleException">There is one.</exception>
    public static void RequireLasting(ObjectWrites objects)
    {
        if (objects.Hazards is [var hazard, ..])
        {
            throw ConsoleException.Invalid(
                $"Nothing was restored. {hazard.Object.Key.ToStringUtf8()}: {hazard.Problem}.", $"{hazard.Remedy}.");
        }

        if (objects.Objects.Values.FirstOrDefault(static item => item.IsTerminating) is { } marked)
        {
            throw ConsoleException.Invalid(
                "The value is Terminating, so Kubernetes would delete it again. Nothing was restored.",
                $"To restore it as it was before, run: etcdctl undelete {ShellText.Positional(marked.Key.Span)}");
        }
    }

    // This continues if the page is closed, because after a compaction the spool has the only copy of the values.
    private static async Task RestoreAsync(Viewer viewer, Tombstone[] keys, Action<WriteOutcome> report)
    {
        var kv = new BulkKv(viewer.Client);
        using var past = new PastKeys(new(MaxValueBytesInMemory));
        try
        {
            await past.ReadAsync(kv, keys);
        }
        catch (IOException)
        {
            throw new ConsoleException(
                413,
                "invalid",
                "The deleted values do not fit the server's temporary directory, so nothing was restored.",
                $"Run: etcdctl undelete --prefix --rev {keys[0].Revision} PREFIX");
        }

        var objects = new ObjectWrites(kv, past);
        await objects.AddAsync(await new RestorePlan(kv, past, (_, reason) =>
            report(reason == Omission.Expired ? WriteOutcome.LeaseExpired : WriteOutcome.Conflict)).MakeAsync());
        RequireLasting(objects);
        TimeProvider clock = viewer.Client.Options.Clock;
        List<PlannedWrite> written = [];
        var restoration = new Restoration(kv, past, objects.Stages()) { Pause = () => objects.PauseAsync(clock) };
        await restoration.WriteAsync((write, outcome) =>
        {
            written.AddRange(outcome == WriteOutcome.Written && objects.Objects.ContainsKey(write) ? [write] : []);
            report(outcome);
        });
        if (await objects.CheckAsync(written, clock) is [var loss, ..])
        {
            throw ConsoleException.Invalid(
                $"The restore did not last: {loss}.", "Run etcdctl undelete for that key, which names the cause.");
        }
    }

    private static async Task CollectAsync(ConsoleExchange exchange, Viewer viewer, BulkKv kv, Undeletion undeletion)
    {
        var query = new Query(exchange.Query);
        long revision = query.Number("revision") is > 0 and var given
            ? given
            : throw ConsoleException.Invalid("revision is missing.", "Send a deletedAt that GET deleted returned.");
        string remedy = $"Run: etcdctl undelete --prefix --rev {revision} PREFIX";
        var scan = new RevisionScan(viewer.Client, isNetcd: viewer.Insight is not null);
        long keyBytes = 0;
        foreach (KeyRange range in (await viewer.Access.ReadAsync(exchange.Aborted)).RangesOf(query.Bytes("prefix")))
        {
            long newest = (await kv.GetAsync(new RangeRequest { Key = range.Start, CountOnly = true })).Header.Revision;
            if (revision > newest)
            {
                throw ConsoleException.NotFound($"Revision {revision} does not exist yet.");
            }

            if (!await scan.ReadAsync(range, revision - 1, newest, onlyDeletions: true, Take, exchange.Aborted))
            {
                throw new ConsoleException(503, "unavailable", "Reading the deletion took too long.", remedy);
            }

            if (scan.CompactedAt >= revision)
            {
                throw Compacted();
            }
        }

        bool Take(Event change)
        {
            if (change.Kv.ModRevision == revision)
            {
                undeletion.Add(change);
                keyBytes += change.Kv.Key.Length;
            }
            else
            {
                // A key that came back and was deleted again belongs to that later deletion.
                undeletion.Remove(change.Kv.Key);
            }

            return undeletion.Count <= MaxKeys && keyBytes <= MaxKeyBytes
                ? true
                : throw new ConsoleException(413, "invalid", "This deletion is too large for the console.", remedy);
        }
    }

    private static ConsoleException Compacted() => new(
        410,
        "compacted",
        "The deleted values have been compacted.",
        "Read them from a backup with etcdctl export --from, and write them with etcdctl import.");

    private sealed record RestoreAnswer(long Restored, long Existing, long Skipped) : IAnswer
    {
        public void WriteTo(Utf8JsonWriter json) =>
            json.Put("restored", Restored).Put("existing", Existing).Put("skipped", Skipped);
    }
}
