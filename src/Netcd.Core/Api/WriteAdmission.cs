using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Quotas;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Api;

/// <summary>
/// Admits the writes of clients to the Raft log: puts, deletions, transactions and lease grants, also those of locks
/// and elections. Thread-safe.
/// </summary>
/// <remarks>
/// A write passes its quotas, waits for its client to read earlier responses, reserves memory for a large response, and
/// then takes its turn at the <see cref="WriteWindow"/>.
/// </remarks>
/// <param name="proposer">Proposes the admitted writes.</param>
/// <param name="quotas">The quotas of prefixes and users.</param>
/// <param name="scheduler">The member's queues.</param>
internal sealed class WriteAdmission(Proposer proposer, QuotaCheck quotas, RequestScheduler scheduler)
{
    /// <summary>Listing a key keeps the apply loop about as busy as this many bytes of a put.</summary>
    private const int BytesPerListedKey = 16;

    private const int MaxWeight = 1 << 30;

    /// <summary>Proposes a validated request, and completes when it is applied or has failed.</summary>
    /// <returns>
    /// For a client connection, a large response is an outline and a <see cref="RangeRest"/> that is not yet prepared.
    /// </returns>
    public ValueTask<ApplyResult> ProposeAsync(
        InternalRequestKind kind, ReadOnlySpan<byte> request, in AuthCaller caller, RequestCost cost,
        in RequestOrigin origin) =>
        quotas.Covers(kind, request, caller, out QuotaDemand? demand)
            ? ScheduleWithinQuotasAsync(demand, kind, request.ToArray(), caller, cost, origin)
            : ScheduleAsync(kind, request, caller, cost, origin);

    /// <inheritdoc cref="ProposeAsync"/>
    public ValueTask<ApplyResult> PutAsync(
        in PutRequestView put, ReadOnlySpan<byte> request, in AuthCaller caller, in RequestOrigin origin) =>
        quotas.TryAdmit(put, caller)
            ? ScheduleAsync(InternalRequestKind.Put, request, caller, default, origin)
            : ProposeAsync(InternalRequestKind.Put, request, caller, default, origin);

    /// <inheritdoc cref="ProposeAsync"/>
    public ValueTask<ApplyResult> GrantAsync(
        long lease, byte[] request, in AuthCaller caller, in RequestOrigin origin) =>
        quotas.OfUser(caller) is { } user
            ? GrantWithinQuotaAsync(user, lease, request, caller, origin)
            : ScheduleAsync(InternalRequestKind.LeaseGrant, request, caller, default, origin);

    /// <summary>Returns the turn that a v1 or v2 write must await, or null if it may be proposed now.</summary>
    /// <remarks><paramref name="since"/> is its <see cref="ProposalTerms.Since"/> if it does not wait.</remarks>
    public Ticket? TurnOf(in RequestOrigin origin, int bytes, out long? since)
    {
        since = scheduler.Outage.TimeoutStartOf(origin, bytes);
        if (origin.IsLocal || scheduler.Writes.IsOpen)
        {
            return null;
        }

        Ticket turn = scheduler.Writes.WaitAsync(origin, origin.FlowOf(), WriteWindow.CostOf(bytes), bytes);
        turn.WriteSince = since ?? scheduler.World.Clock.GetTimestamp();
        return turn;
    }

    // These two are separate methods so that a write without a quota does not allocate a closure.
    private ValueTask<ApplyResult> ScheduleWithinQuotasAsync(
        QuotaDemand? demand, InternalRequestKind kind, byte[] request, AuthCaller caller, RequestCost cost,
        RequestOrigin origin) =>
        quotas.AdmitAsync(demand, kind, request, caller, () => origin.IsGone
            ? new(ApplyResult.Failed(EtcdError.RequestCanceled))
            : ScheduleAsync(kind, request, caller, cost, origin));

    private ValueTask<ApplyResult> GrantWithinQuotaAsync(
        QuotaAccount user, long lease, byte[] request, AuthCaller caller, RequestOrigin origin) =>
        quotas.GrantAsync(
            user, lease, () => ScheduleAsync(InternalRequestKind.LeaseGrant, request, caller, default, origin));

    private ValueTask<ApplyResult> ScheduleAsync(
        InternalRequestKind kind, ReadOnlySpan<byte> request, in AuthCaller caller, RequestCost cost,
        in RequestOrigin origin)
    {
        if (origin.IsLocal)
        {
            return proposer.ProposeAsync(kind, request, caller);
        }

        Task? reader = origin.WaitForReader();
        var terms = new ProposalTerms(WeightOf(cost), origin, scheduler.Outage.TimeoutStartOf(origin, request.Length));
        if (reader is null && !cost.IsHeavy && scheduler.Writes.IsOpen)
        {
            return proposer.ProposeDeferredAsync(kind, request, caller, terms);
        }

        var write = new ClientWrite(kind, origin.Keep(request), caller, terms);
        return reader is null && !cost.IsHeavy
            ? ProposeInTurnAsync(StartTimeout(write))
            : ReserveAndProposeAsync(write, cost, reader ?? Task.CompletedTask);
    }

    private static int WeightOf(RequestCost cost) => (int)Math.Min(cost.Work * BytesPerListedKey, MaxWeight);

    private ClientWrite StartTimeout(in ClientWrite write)
    {
        long? since = scheduler.Outage.TimeoutStartOf(write.Terms.Origin, write.Request.Length);
        return write with { Terms = write.Terms with { Since = since ?? scheduler.World.Clock.GetTimestamp() } };
    }

    private async ValueTask<ApplyResult> ProposeInTurnAsync(ClientWrite write)
    {
        EtcdError error = scheduler.Writes.IsOpen ? EtcdError.None : await new Ticket(scheduler.Writes)
        {
            Origin = write.Terms.Origin,
            Flow = write.Flow,
            Cost = WriteWindow.CostOf(write.Request.Length + write.Terms.Weight),
            RequestBytes = write.Request.Length,
            WriteSince = write.Terms.Since,
        };
        return error == EtcdError.None
            ? await proposer.ProposeDeferredAsync(write.Kind, write.Request.Span, write.Caller, write.Terms)
            : ApplyResult.Failed(error);
    }

    private async ValueTask<ApplyResult> ReserveAndProposeAsync(ClientWrite write, RequestCost cost, Task reader)
    {
        // A client that is slow to read its earlier responses delays only itself, so its timeout begins afterward.
        await reader;
        RequestOrigin origin = write.Terms.Origin;
        if (origin.IsGone)
        {
            return ApplyResult.Failed(EtcdError.RequestCanceled);
        }

        write = StartTimeout(write);
        ResourcePool.Reservation? memory = cost.Memory > 0
            ? await scheduler.Responses.ReserveAsync(
                origin, write.Flow, cost.Memory, write.Request.Length, write.Terms.Since)
            : null;
        try
        {
            if (memory is { Error: not EtcdError.None })
            {
                return ApplyResult.Failed(memory.Error);
            }

            ApplyResult result = await ProposeInTurnAsync(write);
            if (result.Response is RangeRest rest)
            {
                (rest.Memory, memory) = (memory, null);
            }

            return result;
        }
        finally
        {
            memory?.Dispose();
        }
    }
}
