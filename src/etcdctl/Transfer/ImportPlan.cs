using Google.Protobuf;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Transfer;

/// <summary>A write that an import needs.</summary>
/// <param name="Index">The position of the key in <see cref="DesiredKeys"/>.</param>
/// <param name="Lease">The lease to attach the key to, or 0.</param>
/// <param name="ModRevision">The revision that was read, or 0 if the key did not exist.</param>
internal readonly record struct PlannedWrite(int Index, long Lease, long ModRevision);

/// <summary>
/// Compares the input with the cluster. It reads single keys instead of a range, so that it needs no permission for the
/// keys between them, and its cost does not depend on those.
/// </summary>
internal sealed class ImportPlan(BulkKv kv, DesiredKeys desired, ImportOptions options, ImportReport report)
{
    private const int ConcurrentReads = 4;

    private readonly LeaseRule _leases = new(kv);

    /// <summary>Returns the necessary writes in key order, and reports the other keys.</summary>
    public async Task<List<PlannedWrite>> MakeAsync(Action<int> progress)
    {
        List<PlannedWrite> writes = new(desired.Count);
        foreach (int[][] group in kv.Batches(Enumerable.Range(0, desired.Count), desired.SizeAt).Chunk(ConcurrentReads))
        {
            foreach (KeyState key in (await Task.WhenAll(group.Select(ReadAsync))).SelectMany(static batch => batch))
            {
                if (Decide(key) is { } write)
                {
                    report.Planned(write, key.Current);
                    writes.Add(new PlannedWrite(key.Index, write.Lease, write.ModRevision));
                }
            }

            progress(group[^1][^1] + 1);
        }

        return writes;
    }

    private async Task<IEnumerable<KeyState>> ReadAsync(int[] batch)
    {
        KeyValue?[] current = await kv.ReadAsync([.. batch.Select(i => new RangeRequest { Key = desired.KeyAt(i) })]);
        var leases = await Task.WhenAll(
            batch.Select(i => _leases.ResolveAsync(desired.KeyAt(i), desired.IsDeletion(i) ? 0 : desired.LeaseAt(i))));
        return batch.Select((index, i) => new KeyState(index, current[i], leases[i].Lease, leases[i].IsExpired));
    }

    private GuardedWrite? Decide(KeyState state)
    {
        ByteString key = desired.KeyAt(state.Index);
        ByteString? value = desired.ValueAt(state.Index);
        if (value == state.Current?.Value)
        {
            report.Unchanged();
        }
        else if (value is not null && state.Current is not null && !options.Overwrites)
        {
            report.Different(key);
        }
        else if (value is null && state.Current is { Lease: not 0 } && !options.IsForced)
        {
            // A running client owns the key, which may be a lock or a registration.
            report.Kept(key);
        }
        else if (state.Current is { Lease: not 0 } leased && options.UndoRevision == 0)
        {
            // The owner of the key relies on its expiry, whatever lease the input has.
            return new GuardedWrite(key, value, leased.Lease, leased.ModRevision);
        }
        else if (state.IsExpired && !options.IncludesExpired)
        {
            report.Skipped(key);
        }
        else
        {
            return new GuardedWrite(key, value, state.Lease, state.Current?.ModRevision ?? 0);
        }

        return null;
    }

    private readonly record struct KeyState(int Index, KeyValue? Current, long Lease, bool IsExpired);
}
