using Netcd.Core.Auth;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Core.Requests;
using Netcd.Core.Scheduling;
using Netcd.Core.World;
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

    private readonly ObjectPool<QueuedWrite> _idle = new(bound: 4096);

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
        var terms = new ProposalTerms(WeightOf(cost), origin);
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

    private ClientWrite StartTimeout(in ClientWrite write) =>
        write with { Terms = write.Terms with { Since = scheduler!.World.Clock.GetTimestamp() } };

    private ValueTask<ApplyResult> ProposeInTurnAsync(in ClientWrite write) =>
        scheduler!.Writes.IsOpen
            ? proposer.ProposeDeferredAsync(write.Kind, write.Request.Span, write.Caller, write.Terms)
            : (_idle.TryRent() ?? new QueuedWrite(proposer, _idle)).RunAsync(scheduler.Writes, write);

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
        ResourcePool.Reservation? memory = cost.IsHeavy
            ? await scheduler!.Responses.ReserveAsync(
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
