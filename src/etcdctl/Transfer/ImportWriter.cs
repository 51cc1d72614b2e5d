using System.Collections.Concurrent;
using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Primitives.GoText;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Transfer;

/// <summary>Applies the plan of an import: in one transaction if the server accepts that, or else in batches.</summary>
internal sealed class ImportWriter(
    ToolContext context, BulkKv kv, DesiredKeys desired, ObjectWrites objects, ImportReport report)
{
    private const int ConcurrentWrites = 4;
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentQueue<ByteString> _written = [];
    private readonly ConcurrentDictionary<ByteString, bool> _pending = [];

    /// <summary>The keys that were written or deleted.</summary>
    public IEnumerable<ByteString> Written => _written;

    /// <summary>The keys that were sent, and for which no outcome has arrived.</summary>
    public IEnumerable<ByteString> Unconfirmed => _pending.Keys;

    /// <summary>Stops the import between transactions, so that the outcome of each write is known.</summary>
    public CancellationToken Interrupted { get; init; }

    /// <summary>Returns false if a conflict has canceled an atomic import, or an object did not stay.</summary>
    /// <exception cref="RpcException">A call failed. Some keys may have been written.</exception>
    /// <exception cref="CommandException">A key is too large for the server. Nothing was written.</exception>
    public async Task<bool> WriteAsync(List<PlannedWrite> plan, int maxRequestBytes)
    {
        bool isApplied = await ApplyAsync(plan, maxRequestBytes);
        HashSet<ByteString> written = objects.HasControllers ? [.. _written] : [];
        List<string> losses = await objects.CheckAsync(
            [.. objects.Objects.Where(it => written.Contains(it.Value.Key)).Select(static it => it.Key)],
            context.Clock);
        losses.ForEach(loss => context.Warn($"{TerminalText.Printable(loss)} after it was imported."));
        return isApplied && losses.Count == 0;
    }

    private async Task<bool> ApplyAsync(List<PlannedWrite> plan, int maxRequestBytes)
    {
        Interrupted.ThrowIfCancellationRequested();
        try
        {
            if (plan.Sum(write => (long)SizeOf(write)) <= maxRequestBytes)
            {
                return plan.Count == 0 || await WriteAtomicallyAsync([.. plan.Select(Load)]);
            }
        }
        catch (RpcException e) when (BulkKv.IsTooLarge(e))
        {
            // Only the server knows its limits, and it has applied nothing.
            _pending.Clear();
        }

        await WriteInBatchesAsync(plan);
        return true;
    }

    private async Task<bool> WriteAtomicallyAsync(GuardedWrite[] writes)
    {
        if (await kv.TryCommitAsync(writes))
        {
            Array.ForEach(writes, write => Record(write, WriteOutcome.Written));
            return true;
        }

        _pending.Clear();
        long[] revisions = await kv.RevisionsAsync(writes.Select(static write => write.Key));
        foreach (GuardedWrite write in writes.Where((write, i) => write.ModRevision != revisions[i]))
        {
            Record(write, WriteOutcome.Conflict);
        }

        context.Complain("Nothing was imported, because keys changed after they were read.\n");
        return false;
    }

    private async Task WriteInBatchesAsync(List<PlannedWrite> plan)
    {
        // The largest put goes first, so that a value above the server's limit stops the import before any change.
        // An object that needs others must wait for its stage.
        List<List<PlannedWrite>> ordered = objects.Stages();
        PlannedWrite largest = (ordered.Find(stage => stage.Exists(IsPut)) ?? plan)
            .MaxBy(write => (IsPut(write), SizeOf(write)));
        try
        {
            await kv.WriteAsync([Load(largest)], Record);
        }
        catch (RpcException e) when (BulkKv.IsTooLarge(e))
        {
            throw JsonTokens.Error(
                desired.LineAt(largest.Index),
                $"the value of {GoQuote.Quote(desired.KeyAt(largest.Index).Span)} does not fit one request: "
                + "remove it, or raise --max-request-bytes of the server and of etcdctl");
        }

        context.Complain(
            $"{plan.Count} changes do not fit one transaction, so this import is not atomic. "
            + "If it is interrupted, run it again.\n");
        var line = new ProgressLine(context, "write");
        long started = context.Clock.GetTimestamp();
        long logged = 0;

        // Deletions come last, so that an interrupted import has not removed a key before its replacement exists.
        IEnumerable<PlannedWrite>[] stages =
        [
            .. ordered.Select(stage => stage.Where(IsPut)),
            plan.Where(write => desired.IsDeletion(write.Index)),
        ];
        foreach ((int index, IEnumerable<PlannedWrite> stage) in stages.Index())
        {
            if (index > 0 && stage.Any())
            {
                await objects.PauseAsync(context.Clock, cancellation: Interrupted);
            }

            await Parallel.ForEachAsync(
                kv.Batches(stage.Where(write => write != largest), SizeOf),
                new ParallelOptions { MaxDegreeOfParallelism = ConcurrentWrites, CancellationToken = Interrupted },
                async (batch, _) =>
                {
                    await kv.WriteAsync([.. batch.Select(Load)], Record);
                    line.ShowCount(report.Written, plan.Count);
                    long period = (long)(context.Clock.GetElapsedTime(started) / LogInterval);
                    if (!line.IsShown && Interlocked.Exchange(ref logged, period) < period)
                    {
                        context.Warn($"Wrote {report.Written} of {plan.Count} changes.");
                    }
                });
        }
    }

    private bool IsPut(PlannedWrite write) => !desired.IsDeletion(write.Index);

    private int SizeOf(PlannedWrite write) => desired.SizeAt(write.Index);

    private GuardedWrite Load(PlannedWrite write)
    {
        ByteString key = desired.KeyAt(write.Index);
        _pending[key] = true;
        return new(key, desired.ValueAt(write.Index), write.Lease, write.ModRevision);
    }

    private void Record(GuardedWrite write, WriteOutcome outcome)
    {
        if (outcome == WriteOutcome.Written)
        {
            _written.Enqueue(write.Key);
        }

        _pending.TryRemove(write.Key, out _);
        report.Attempted(write, outcome);
    }
}
