using Netcd.Core.Auth;
using Netcd.Core.Consensus;
using Netcd.Core.Leases;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Core.Quotas;
using Netcd.Core.Requests;
using Netcd.Core.Scheduling;
using Netcd.Core.Usage;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Storage;

namespace Netcd.Core.Api;

/// <summary>Holds writes to the quotas of their prefixes and users before they are proposed. Thread-safe.</summary>
internal sealed class QuotaWrites(
    ClientWrites next, MvccStore store, AuthApi auth, Lessor lessor, RaftLoop raft, ClusterMembership membership,
    RequestScheduler? scheduler) : IRevisionObserver
{
    /// <summary>A put up to this size reserves nothing while there is room, which keeps it cheap.</summary>
    private const int SmallPutBytes = 4 << 10;

    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);

    private volatile QuotaTable? _table;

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

    /// <inheritdoc cref="ClientWrites.ProposeAsync"/>
    public ValueTask<ApplyResult> PutAsync(
        in PutRequestView put, ReadOnlySpan<byte> request, in AuthCaller caller, in RequestOrigin origin) =>
        _table is not { } table || TryAdmit(table, put, caller)
            ? next.ProposeAsync(InternalRequestKind.Put, request, caller, default, origin)
            : ProposeAsync(InternalRequestKind.Put, request, caller, default, origin);

    /// <inheritdoc cref="ClientWrites.ProposeAsync"/>
    public ValueTask<ApplyResult> ProposeAsync(
        InternalRequestKind kind, ReadOnlySpan<byte> request, in AuthCaller caller, RequestCost cost,
        in RequestOrigin origin)
    {
        // The proposer refuses a forbidden write, which must neither reveal nor use up another tenant's quota.
        if (_table is { } table && kind != InternalRequestKind.DeleteRange
            && RequestPermissions.Entry(auth.PermitOf(caller), kind, request, lessor) == EtcdError.None)
        {
            var demand = new QuotaDemand(table, table.OfUser(caller.Name));
            try
            {
                demand.Add(store, kind, request);
            }
            catch (InvalidDatabaseException)
            {
                return new(ApplyResult.Failed(DatabaseRules.DamageError(membership)));
            }

            if (demand.Accounts.Count > 0)
            {
                return AdmitAsync(demand, kind, request.ToArray(), caller, cost, origin);
            }
        }

        return next.ProposeAsync(kind, request, caller, cost, origin);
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

        if (now is { } time && auth.PermitOf(caller).Write(put.Key, []) == EtcdError.None)
        {
            user?.Charge(size + WriteRate.RecordOverhead, time);
            for (QuotaAccount? account = first; account is not null; account = account.Parent)
            {
                account.Rate?.Charge(size + WriteRate.RecordOverhead, time);
            }
        }

        return true;
    }

    private async ValueTask<ApplyResult> AdmitAsync(
        QuotaDemand demand, InternalRequestKind kind, byte[] request, AuthCaller caller, RequestCost cost,
        RequestOrigin origin)
    {
        var reserved = new List<QuotaAccount>();
        try
        {
            foreach ((QuotaAccount account, (KeyUsage growth, _)) in demand.Accounts)
            {
                if (!account.TryReserve(growth) && await MeasureAsync(account, growth, request.Length) is { } refusal)
                {
                    return refusal;
                }

                reserved.Add(account);
            }

            long now = store.Clock.GetTimestamp();
            QuotaAccount slowest = reserved.MaxBy(account => account.Rate?.WaitAt(now) ?? default)!;
            TimeSpan wait = slowest.Rate?.WaitAt(now) ?? default;
            if (wait > MaxDelay)
            {
                return Refused(slowest, $"{slowest.Rule.WriteRate} written bytes per second");
            }

            reserved.ForEach(account => account.Rate?.Charge(demand.Accounts[account].Written, now));
            await Task.Delay(wait, store.Clock);
            return origin.IsGone
                ? ApplyResult.Failed(EtcdError.RequestCanceled)
                : await next.ProposeAsync(kind, request, caller, cost, origin);
        }
        finally
        {
            reserved.ForEach(account => account.Release(demand.Accounts[account].Growth));
        }
    }

    /// <summary>Reserves room according to a new measurement, or returns the refusal.</summary>
    private async Task<ApplyResult?> MeasureAsync(QuotaAccount account, KeyUsage growth, int requestBytes)
    {
        int memory = requestBytes + SmallPutBytes;
        try
        {
            // The read barrier makes a deletion through another member count.
            bool isCrowded = account.AddWaiting(memory) - memory > scheduler!.Budget.Queue;
            EtcdError error = isCrowded ? EtcdError.TooManyRequests : await raft.Reads.WaitAsync();
            error = error == EtcdError.None ? await account.RefreshAsync(scheduler.Work) : error;
            return error != EtcdError.None ? ApplyResult.Failed(error)
                : account.Reserve(growth) is { } limit ? Refused(account, limit)
                : null;
        }
        catch (InvalidDatabaseException)
        {
            return ApplyResult.Failed(DatabaseRules.DamageError(membership));
        }
        finally
        {
            account.AddWaiting(-memory);
        }
    }
}
