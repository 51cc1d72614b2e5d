using Netcd.Client.Kv;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Recipes;

/// <summary>
/// One try of an atomic change: all reads at one revision, all writes in one transaction, which succeeds only if nothing that was read has changed
/// since.
/// </summary>
internal sealed class AtomicScope(IEtcdClient etcd, CancellationToken cancellation) : IAtomicScope
{
    private readonly SortedDictionary<EtcdBytes, EtcdEntry?> _writes = new(KeyOrder.Instance);
    private readonly Dictionary<EtcdBytes, (long Revision, long Lease)> _read = [];
    private readonly List<KeyRange> _listed = [];
    private long _revision;

    /// <summary>Runs a body until nobody comes between.</summary>
    public static async Task<T> RunAsync<T>(IEtcdClient etcd, Func<IAtomicScope, Task<T>> body, CancellationToken cancellation)
    {
        while (true)
        {
            var scope = new AtomicScope(etcd, cancellation);
            try
            {
                T result = await body(scope).ConfigureAwait(false);
                if (await scope.CommitAsync().ConfigureAwait(false))
                {
                    return result;
                }
            }
            catch (EtcdException e) when (e.Code == RpcStatusCode.OutOfRange && scope._revision > 0)
            {
                // The revision of the reads was compacted between two of them, or a nested condition failed.
            }

            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <inheritdoc/>
    public async Task<EtcdEntry?> GetAsync(EtcdBytes key)
    {
        if (_writes.TryGetValue(key, out EtcdEntry? written))
        {
            return written;
        }

        EtcdEntry? found = (await ReadAsync(key).ConfigureAwait(false)).SingleOrDefault();
        _read[key] = (found?.Revision ?? 0, found?.LeaseId ?? 0);
        return found;
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<EtcdEntry>> ListAsync(KeyRange range)
    {
        IReadOnlyList<EtcdEntry> found = await ReadAsync(range).ConfigureAwait(false);
        _listed.Add(range);
        foreach (EtcdEntry entry in found)
        {
            _read[entry.Key] = (entry.Revision, entry.LeaseId);
        }

        return [.. found.Where(entry => !_writes.ContainsKey(entry.Key))
            .Concat(_writes.Where(write => KeyOrder.Contains(range, write.Key)).Select(static write => write.Value).OfType<EtcdEntry>())
            .OrderBy(static entry => entry.Key, KeyOrder.Instance)];
    }

    /// <inheritdoc/>
    public void Put(EtcdBytes key, EtcdBytes value, long leaseId = 0)
    {
        long present = _writes.TryGetValue(key, out EtcdEntry? written)
            ? written?.LeaseId ?? 0
            : _read.GetValueOrDefault(key).Lease;
        _writes[key] = new EtcdEntry(key, value, 0, LeaseId: leaseId != 0 ? leaseId : present);
    }

    /// <inheritdoc/>
    public void Delete(EtcdBytes key) => _writes[key] = null;

    private async Task<IReadOnlyList<EtcdEntry>> ReadAsync(KeyRange range)
    {
        if (_revision > 0)
        {
            return await etcd.ListAsync(range, new ReadOptions { Revision = _revision }, cancellation).ToArrayAsync(cancellation).ConfigureAwait(false);
        }

        EtcdTransactionResult first = await etcd.CommitAsync(new EtcdTransaction().Get(range), cancellation).ConfigureAwait(false);
        _revision = first.Revision;
        return first.Entries;
    }

    /// <summary>Writes. What was only read at one revision needs no confirmation.</summary>
    private async Task<bool> CommitAsync()
    {
        if (_writes.Count == 0)
        {
            return true;
        }

        var change = new EtcdTransaction();
        foreach ((EtcdBytes key, (long revision, _)) in _read)
        {
            change.IfRevision(key, revision);
        }

        foreach (KeyRange range in _listed)
        {
            // New and changed keys; those that were deleted are found by the conditions above.
            Compare nothingNew = Condition.ModRevision(range.Start, Compare.Types.CompareResult.Less, _revision + 1);
            nothingNew.RangeEnd = range.End;
            change.If(nothingNew);
        }

        foreach ((EtcdBytes key, EtcdEntry? entry) in _writes)
        {
            // Naming a lease needs the permission to write all of its keys, but leaving it as it is does not.
            _ = entry is null ? change.Delete(key)
                : entry.LeaseId != 0 && entry.LeaseId == _read.GetValueOrDefault(key).Lease
                    ? change.Then(Operation.Of(new PutRequest { Key = key, Value = entry.Value, IgnoreLease = true }))
                : change.Put(key, entry.Value, entry.LeaseId);
        }

        NestedConditions.Fit(change.Request);
        try
        {
            return (await etcd.CommitAsync(change, cancellation).ConfigureAwait(false)).Succeeded;
        }
        catch (EtcdException e) when (e.InnerException?.Message == EtcdError.KeyNotFound.Message())
        {
            // A key that was to keep its lease is gone. The server checks that before any nested condition.
            return false;
        }
    }
}
