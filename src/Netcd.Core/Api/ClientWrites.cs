using System.Buffers;
using Netcd.Core.Auth;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Core.Requests;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Api;

/// <summary>Proposes key-value writes once it is their turn and their responses have memory. Thread-safe.</summary>
/// <param name="proposer">Proposes the admitted writes.</param>
/// <param name="scheduler">The member's queues, or null to admit everything.</param>
internal sealed class ClientWrites(Proposer proposer, RequestScheduler? scheduler)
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
        in RequestOrigin origin)
    {
        if (scheduler is null || origin.IsLocal)
        {
            return proposer.ProposeAsync(kind, request, caller);
        }

        Task? reader = origin.WaitForReader();
        if (reader is null && !cost.IsHeavy && scheduler.Writes.IsOpen)
        {
            return proposer.ProposeDeferredAsync(kind, request, caller, WeightOf(cost));
        }

        var copy = new PooledBuffer(request.Length);
        copy.Write(request);
        return WaitAndProposeAsync(kind, copy, caller, cost, origin, reader ?? Task.CompletedTask);
    }

    private static int WeightOf(RequestCost cost) => (int)Math.Min(cost.Work * BytesPerListedKey, MaxWeight);

    private async ValueTask<ApplyResult> WaitAndProposeAsync(
        InternalRequestKind kind, PooledBuffer request, AuthCaller caller, RequestCost cost, RequestOrigin origin,
        Task reader)
    {
        ResourcePool.Reservation? memory = null;
        try
        {
            await reader;
            (int size, int weight) = (request.Length, WeightOf(cost));
            Flow flow = origin.FlowOf(RequestCost.FirstKey(request.Written, kind == InternalRequestKind.Txn));
            memory = cost.IsHeavy ? await scheduler!.Responses.ReserveAsync(origin, flow, cost.Memory, size) : null;
            EtcdError error = memory?.Error ?? EtcdError.None;
            if (error == EtcdError.None && !scheduler!.Writes.IsOpen)
            {
                error = await scheduler.Writes.WaitAsync(origin, flow, WriteWindow.CostOf(size + weight), size);
            }

            if (error != EtcdError.None)
            {
                return ApplyResult.Failed(error);
            }

            ValueTask<ApplyResult> applying = proposer.ProposeDeferredAsync(kind, request.Written, caller, weight);
            request.Dispose();
            ApplyResult result = await applying;
            if (result.Response is RangeRest rest)
            {
                (rest.Memory, memory) = (memory, null);
            }

            return result;
        }
        finally
        {
            request.Dispose();
            memory?.Dispose();
        }
    }
}
