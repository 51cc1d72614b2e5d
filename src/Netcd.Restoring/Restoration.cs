using Google.Protobuf;

namespace Netcd.Restoring;

/// <summary>Makes the writes of a plan in their order, and remembers which of them remain.</summary>
/// <param name="kv">Makes the calls.</param>
/// <param name="desired">The keys.</param>
/// <param name="stages">The writes, in groups between which other clients get time to react.</param>
internal sealed class Restoration(BulkKv kv, IDesiredKeys desired, IReadOnlyList<List<PlannedWrite>> stages)
{
    /// <summary>The number of writes that have an outcome.</summary>
    public int Finished { get; private set; }

    /// <summary>The writes without an outcome. Some may have taken effect if a call has failed.</summary>
    public IEnumerable<GuardedWrite> Remaining => stages.SelectMany(static stage => stage).Skip(Finished).Select(Load);

    /// <summary>The keys that are deleted before they are replaced, so that watchers see their old value end.</summary>
    public IReadOnlySet<ByteString> Recreated { get; init; } = new HashSet<ByteString>();

    /// <summary>Waits between two stages.</summary>
    public Func<Task> Pause { get; init; } = static () => Task.CompletedTask;

    /// <summary>Makes all writes, and reports each outcome.</summary>
    /// <exception cref="Rpc.RpcException">A call failed.</exception>
    public async Task WriteAsync(Action<PlannedWrite, WriteOutcome> report)
    {
        foreach (List<PlannedWrite> stage in stages)
        {
            await (Finished > 0 ? Pause() : Task.CompletedTask);
            foreach (PlannedWrite[] batch in kv.Batches(stage, write => desired.SizeAt(write.Index)))
            {
                int next = 0;
                await kv.WriteAsync(await PrepareAsync(batch), (_, outcome) =>
                {
                    Finished++;
                    report(batch[next++], outcome);
                });
            }
        }
    }

    private GuardedWrite Load(PlannedWrite write) =>
        new(desired.KeyAt(write.Index), desired.ValueAt(write.Index), write.Lease, write.ModRevision);

    /// <summary>A key that was to be replaced and is gone by now is created, because that overwrites nothing.</summary>
    private async Task<GuardedWrite[]> PrepareAsync(PlannedWrite[] batch)
    {
        GuardedWrite[] writes = Array.ConvertAll(batch, Load);
        if (Array.TrueForAll(writes, static write => write.ModRevision == 0))
        {
            return writes;
        }

        foreach (GuardedWrite write in writes.Where(write => write.ModRevision != 0 && Recreated.Contains(write.Key)))
        {
            // If the key has changed, it stays, and its write reports the conflict.
            await kv.TryCommitAsync([write with { Value = null }]);
        }

        long[] current = await kv.RevisionsAsync(writes.Select(static write => write.Key));
        return [.. writes.Select((write, i) => current[i] == 0 ? write with { ModRevision = 0 } : write)];
    }
}
