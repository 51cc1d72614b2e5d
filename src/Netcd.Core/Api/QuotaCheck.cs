using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Quotas;
using Netcd.Core.State.Usage;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Storage;

namespace Netcd.Core.Api;

/// <summary>Checks writes against the quotas of their prefixes and users. Thread-safe.</summary>
internal sealed class QuotaCheck(
    MvccStore store, AuthApi auth, Lessor lessor, RaftLoop raft, ClusterMembership membership,
    RequestScheduler scheduler) : IRevisionObserver
{
    /// <summary>A put up to this size reserves nothing while there is room, which keeps it cheap.</summary>
    private const int SmallPutBytes = 4 << 10;

    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);

    private volatile QuotaTable? _table;

    /// <summary>The users of the leases, which the apply loop keeps current.</summary>
    public LeaseOwners Owners { get; } = new(lessor, store);

    /// <summary>The accounts of the rules in force.</summary>
    public IReadOnlyList<QuotaAccount> Accounts => _table?.All ?? [];

    /// <summary>Replaces the rules. Calls must not overlap.</summary>
    public void SetRules(IEnumerable<QuotaRule> rules)
    {
        if (_table is null)
        {
            store.Observe(this);
        }

        _table = new QuotaTable(rules, store);
    }

    /// <inheritdoc/>
    public void OnRevision(long revision, ReadOnlySpan<KeyChange> changes)
    {
        foreach (ref readonly KeyChange change in changes)
        {
            for (QuotaAccount? account = _table?.OfKey(change.Key.Span); account is not null; account = account.Parent)
            {
                account.OnChange(change);
            }
        }
    }

    /// <summary>Charges a put and returns true if it may proceed without <see cref="AdmitAsync"/>.</summary>
    public bool TryAdmit(in PutRequestView put, in AuthCaller caller) =>
        _table is not { } table || TryAdmit(table, put, caller);

    /// <summary>Returns whether a write needs <see cref="AdmitAsync"/>.</summary>
    /// <param name="kind">The type of the request.</param>
    /// <param name="request">The encoded request.</param>
    /// <param name="caller">The authenticated user.</param>
    /// <param name="demand">What it takes from its quotas, or null if a page is damaged or not cached.</param>
    public bool Covers(
        InternalRequestKind kind, ReadOnlySpan<byte> request, in AuthCaller caller, out QuotaDemand? demand)
    {
        demand = null;
        if (_table is not { } table || kind == InternalRequestKind.DeleteRange)
        {
            return false;
        }

        try
        {
            using (CachedReads.Require())
            {
                return (demand = DemandOf(table, kind, request, caller)) is not { Accounts.Count: 0 };
            }
        }
        catch (PageNotCachedException)
        {
            return true;
        }
    }

    /// <summary>Runs a write if it is within its quotas, and keeps its room reserved meanwhile.</summary>
    public ValueTask<ApplyResult> AdmitAsync(
        QuotaDemand? demand, InternalRequestKind kind, byte[] request, AuthCaller caller,
        Func<ValueTask<ApplyResult>> propose) =>
        demand is null
            ? AdmitFromDiskAsync(kind, request, caller, propose)
            : ReserveAndProposeAsync(demand, kind, request, caller, propose);

    /// <summary>Returns the account that limits the lease grants of a user, or null.</summary>
    public QuotaAccount? OfUser(in AuthCaller caller) => _table?.OfUser(caller.Name);

    /// <summary>Proposes a lease grant if it is within the limits of its user.</summary>
    public async ValueTask<ApplyResult> GrantAsync(QuotaAccount user, long lease, Func<ValueTask<ApplyResult>> propose)
    {
        string name = user.Rule.Name;
        if (user.Rule.Leases is { } limit && !Owners.TryReserve(name, lease, limit))
        {
            // The read barrier makes a revocation through another member count.
            if (await raft.Reads.WaitAsync() is not EtcdError.None and var error)
            {
                return ApplyResult.Failed(error);
            }

            if (!Owners.TryReserve(name, lease, limit))
            {
                return Refused(user, $"{limit} leases");
            }
        }

        try
        {
            return await PaceAsync([(user, WriteRate.RecordOverhead)]) ?? await propose();
        }
        finally
        {
            Owners.Release(name, lease);
        }
    }

    private static ApplyResult Refused(QuotaAccount account, string limit) => new(
        EtcdError.TooManyRequests, 0, null,
        new QuotaRefusal($"etcdserver: quota exceeded: {account.Rule.Subject} is limited to {limit}"));

    private bool TryAdmit(QuotaTable table, in PutRequestView put, in AuthCaller caller)
    {
        QuotaAccount? first = table.OfKey(put.Key);
        WriteRate? user = table.OfUser(caller.Name)?.Rate;
        int size = put.Key.Length + put.Value.Length;
        if (size > SmallPutBytes || put.IgnoreValue)
        {
            return first is null && user is null;
        }

        long? now = null;
        for (QuotaAccount? account = first; account is not null; account = account.Parent)
        {
            if (!account.HasRoom(1, size) || account.Rate?.WaitAt(now ??= store.Clock.GetTimestamp()).Ticks > 0)
            {
                return false;
            }
        }

        if (user?.WaitAt(now ??= store.Clock.GetTimestamp()).Ticks > 0)
        {
            return false;
        }

        if (now is { } time)
        {
            if (auth.PermitOf(caller).Write(put.Key, []) != EtcdError.None)
            {
                return false;
            }

            user?.Charge(size + WriteRate.RecordOverhead, time);
            for (QuotaAccount? account = first; account is not null; account = account.Parent)
            {
                account.Rate?.Charge(size + WriteRate.RecordOverhead, time);
            }
        }

        return true;
    }

    /// <summary>Returns null if the database is damaged.</summary>
    private QuotaDemand? DemandOf(
        QuotaTable table, InternalRequestKind kind, ReadOnlySpan<byte> request, in AuthCaller caller)
    {
        try
        {
            var demand = new QuotaDemand(table, table.OfUser(caller.Name));
            demand.Add(store, kind, request);
            return demand;
        }
        catch (InvalidDatabaseException)
        {
            return null;
        }
    }

    private async ValueTask<ApplyResult> AdmitFromDiskAsync(
        InternalRequestKind kind, byte[] request, AuthCaller caller, Func<ValueTask<ApplyResult>> propose)
    {
        await Task.Yield();
        return DemandOf(_table!, kind, request, caller) switch
        {
            null => ApplyResult.Failed(DatabaseRules.DamageError(membership)),
            { Accounts.Count: 0 } => await propose(),
            var demand => await ReserveAndProposeAsync(demand, kind, request, caller, propose),
        };
    }

    private async ValueTask<ApplyResult> ReserveAndProposeAsync(
        QuotaDemand demand, InternalRequestKind kind, byte[] request, AuthCaller caller,
        Func<ValueTask<ApplyResult>> propose)
    {
        var reserved = new List<(QuotaAccount Account, KeyUsage Growth)>();
        try
        {
            if (Permission() != EtcdError.None || !demand.Accounts.All(a => TryReserve(a.Key, a.Value.Growth)))
            {
                ReleaseAll();
                if (await ReserveCaughtUpAsync() is { } refusal)
                {
                    return refusal;
                }
            }

            return await PaceAsync([.. demand.Accounts.Select(static a => (a.Key, a.Value.Written))])
                ?? await propose();
        }
        finally
        {
            ReleaseAll();
        }

        EtcdError Permission() => RequestPermissions.Entry(auth.PermitOf(caller), kind, request, lessor);

        bool TryReserve(QuotaAccount account, KeyUsage growth)
        {
            bool fits = account.TryReserve(growth);
            reserved.Add((account, fits ? growth : default));
            return fits;
        }

        void ReleaseAll()
        {
            reserved.ForEach(static entry => entry.Account.Release(entry.Growth));
            reserved.Clear();
        }

        // This member may not have applied an acknowledged put, deletion or permission yet. Every refusal therefore
        // rests on a second look after a read barrier.
        async Task<ApplyResult?> ReserveCaughtUpAsync()
        {
            int memory = request.Length + SmallPutBytes;
            QuotaAccount queue = demand.Accounts.Keys.First();
            try
            {
                bool isCrowded = queue.AddWaiting(memory) - memory > scheduler.World.BytesOf(MemoryPlan.Queues);
                EtcdError error = isCrowded ? EtcdError.TooManyRequests : await raft.Reads.WaitAsync();
                await DiskWait.LeaveServingThread();

                // A forbidden write must neither reveal nor use up another tenant's quota.
                error = error == EtcdError.None ? Permission() : error;
                if (error != EtcdError.None || DemandOf(demand.Table, kind, request, caller) is not { } current)
                {
                    return ApplyResult.Failed(error == EtcdError.None ? DatabaseRules.DamageError(membership) : error);
                }

                demand = current;
                foreach ((QuotaAccount account, (KeyUsage growth, _)) in demand.Accounts)
                {
                    if (!TryReserve(account, growth))
                    {
                        if (await MeasureAsync(account, growth, demand.IsDeletion) is { } refusal)
                        {
                            return refusal;
                        }

                        reserved.Add((account, growth));
                    }
                }

                return null;
            }
            finally
            {
                queue.AddWaiting(-memory);
            }
        }
    }

    /// <summary>Charges a write to the rates of its accounts and waits for its turn, or returns the refusal.</summary>
    private async ValueTask<ApplyResult?> PaceAsync((QuotaAccount Account, long Bytes)[] charges)
    {
        long now = store.Clock.GetTimestamp();
        QuotaAccount slowest = charges.MaxBy(charge => charge.Account.Rate?.WaitAt(now) ?? default).Account;
        TimeSpan wait = slowest.Rate?.WaitAt(now) ?? default;
        if (wait > MaxDelay)
        {
            return Refused(slowest, $"{slowest.Rule.WriteRate} written bytes per second");
        }

        Array.ForEach(charges, charge => charge.Account.Rate?.Charge(charge.Bytes, now));
        await Task.Delay(wait, store.Clock);
        return null;
    }

    /// <summary>Reserves room according to a new measurement, or returns the refusal.</summary>
    private async Task<ApplyResult?> MeasureAsync(QuotaAccount account, KeyUsage growth, bool isDeletion)
    {
        try
        {
            EtcdError error = await account.RefreshAsync(scheduler.Work);
            return error != EtcdError.None ? ApplyResult.Failed(error)
                : account.Reserve(growth, isDeletion) is { } limit ? Refused(account, limit)
                : null;
        }
        catch (InvalidDatabaseException)
        {
            return ApplyResult.Failed(DatabaseRules.DamageError(membership));
        }
    }
}
