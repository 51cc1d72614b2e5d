using Google.Protobuf;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Restoring;

/// <summary>A write that a restore needs.</summary>
/// <param name="Index">The position of the key in its <see cref="IDesiredKeys"/>.</param>
/// <param name="Lease">The lease to attach the key to, or 0.</param>
/// <param name="ModRevision">The revision that was read, or 0 if the key did not exist.</param>
internal readonly record struct PlannedWrite(int Index, long Lease, long ModRevision);

/// <summary>Why a key is not written.</summary>
internal enum Omission
{
    /// <summary>It already has the desired state.</summary>
    Equal,

    /// <summary>It has another value, which must not be replaced.</summary>
    Different,

    /// <summary>It would be deleted, but a running client owns it.</summary>
    Leased,

    /// <summary>The <see cref="LeaseRule"/> skips it.</summary>
    Expired,
}

/// <summary>
/// Plans the difference between the desired keys and the cluster. It reads single keys instead of a range, so that it
/// needs no permission for the keys between them, and its cost does not depend on those.
/// </summary>
/// <param name="kv">Makes the calls.</param>
/// <param name="desired">The keys.</param>
/// <param name="omit">Receives each key that is not written.</param>
internal sealed class RestorePlan(BulkKv kv, IDesiredKeys desired, Action<ByteString, Omission> omit)
{
    private const int ConcurrentReads = 4;

    private readonly LeaseRule _leases = new(kv);

    /// <summary>Whether different values are replaced.</summary>
    public bool Overwrites { get; init; }

    /// <summary>Whether locks and keys whose lease is gone are written too.</summary>
    public bool IncludesExpired { get; init; }

    /// <summary>Whether keys with a lease may be deleted.</summary>
    public bool DeletesLeased { get; init; }

    /// <summary>Whether a replaced key gets the desired lease even if it has another one now.</summary>
    public bool ReplacesLeases { get; init; }

    /// <summary>Accepts a present pair in place of a desired value with other bytes.</summary>
    public Func<KeyValue, ByteString, bool>? IsEquivalent { get; init; }

    /// <summary>Receives each planned write with the pair that it replaces.</summary>
    public Action<GuardedWrite, KeyValue?>? OnWrite { get; init; }

    /// <summary>Returns the necessary writes in the order of the desired keys.</summary>
    public async Task<List<PlannedWrite>> MakeAsync(Action<int>? progress = null)
    {
        List<PlannedWrite> writes = new(desired.Count);
        foreach (int[][] group in kv.Batches(Enumerable.Range(0, desired.Count), desired.SizeAt).Chunk(ConcurrentReads))
        {
            foreach (KeyState key in (await Task.WhenAll(group.Select(ReadAsync))).SelectMany(static batch => batch))
            {
                if (Decide(key) is { } write)
                {
                    OnWrite?.Invoke(write, key.Current);
                    writes.Add(new PlannedWrite(key.Index, write.Lease, write.ModRevision));
                }
            }

            progress?.Invoke(group[^1][^1] + 1);
        }

        return writes;
    }

    private async Task<IEnumerable<KeyState>> ReadAsync(int[] batch)
    {
        KeyValue?[] current = await kv.ReadAsync([.. batch.Select(i => new RangeRequest { Key = desired.KeyAt(i) })]);
        var leases = await Task.WhenAll(batch.Select(i => _leases.ResolveAsync(desired.KeyAt(i), desired.LeaseAt(i))));
        return batch.Select((index, i) => new KeyState(index, current[i], leases[i].Lease, leases[i].IsExpired));
    }

    private GuardedWrite? Decide(KeyState state)
    {
        ByteString key = desired.KeyAt(state.Index);
        ByteString? value = desired.ValueAt(state.Index);
        bool isReplacement = value is not null && state.Current is not null;
        if (value == state.Current?.Value || (isReplacement && IsEquivalent?.Invoke(state.Current!, value!) == true))
        {
            omit(key, Omission.Equal);
        }
        else if (isReplacement && !Overwrites)
        {
            omit(key, Omission.Different);
        }
        else if (value is null && state.Current is { Lease: not 0 } && !DeletesLeased)
        {
            // A running client owns the key, which may be a lock or a registration.
            omit(key, Omission.Leased);
        }
        else if (state.Current is { Lease: not 0 } leased && !ReplacesLeases)
        {
            // The owner of the key relies on its expiry, whatever lease the desired key has.
            return new GuardedWrite(key, value, leased.Lease, leased.ModRevision);
        }
        else if (value is not null && state.IsExpired && !IncludesExpired)
        {
            omit(key, Omission.Expired);
        }
        else
        {
            return new GuardedWrite(key, value, state.Lease, state.Current?.ModRevision ?? 0);
        }

        return null;
    }

    private readonly record struct KeyState(int Index, KeyValue? Current, long Lease, bool IsExpired);
}
