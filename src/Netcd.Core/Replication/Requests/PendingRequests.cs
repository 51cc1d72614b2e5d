using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Replication.Requests;

/// <summary>
/// The callers that wait for their entries, by request id. Whoever takes a request out of the table (apply, time-out or stop)
/// is the only one to complete it. Thread-safe.
/// </summary>
internal sealed class PendingRequests(IWorld world)
{
    private readonly RequestSlots<Completion<ApplyResult>> _waiting = new();
    private readonly CompletionPool<ApplyResult> _pool = new(world);
    private volatile bool _stopped;

    /// <summary>Told how long each wait took; null for nobody.</summary>
    public required RequestDurations? Durations { get; init; }

    /// <summary>Counts the proposals in flight, or null if they are not limited.</summary>
    public required WriteWindow? Window { get; init; }

    /// <summary>The clock that timeouts are measured with.</summary>
    internal TimeProvider Clock => world.Clock;

    /// <summary>How many callers wait.</summary>
    public int Count => _waiting.ToList().Count;

    /// <summary>Starts waiting for an id. Register before the entry can possibly be applied.</summary>
    /// <param name="id">The id.</param>
    /// <param name="kind">What is asked for, if it is a request of the v3 API.</param>
    public ValueTask<ApplyResult> Register(ulong id, InternalRequestKind kind = InternalRequestKind.None) =>
        Register(id, kind, bytes: 0, default);

    /// <summary>Starts waiting for an entry that counts against <see cref="Window"/> with a size.</summary>
    internal ValueTask<ApplyResult> Register(ulong id, InternalRequestKind kind, int bytes, in ProposalTerms terms)
    {
        if (_stopped)
        {
            return new(ApplyResult.Failed(EtcdError.Stopped));
        }

        Completion<ApplyResult> request = _pool.Rent();
        request.Tag = (int)kind;
        request.TimeoutSince = terms.Since ?? request.StartedAt;
        request.Cost = WriteWindow.CostOf(bytes + terms.Weight);
        request.IsExempt = terms.IsExempt || terms.Origin.IsLocal;
        Window?.Enter(request.Cost, request.IsExempt);
        ValueTask<ApplyResult> task = request.Task;
        _waiting.Add(id, request);
        if (_stopped)
        {
            Complete(id, ApplyResult.Failed(EtcdError.Stopped), isApplied: false);
        }

        return task;
    }

    /// <summary>Whether somebody here waits for this id.</summary>
    public bool IsWaiting(ulong id) => _waiting.Contains(id);

    /// <summary>Hands a result to the waiting caller, if there is one.</summary>
    public void Complete(ulong id, in ApplyResult result) => Complete(id, result, isApplied: true);

    /// <summary>Hands over the result of an entry whose size is known, which may come from another member.</summary>
    /// <remarks>Only the apply loop may call this, because it measures the <see cref="Window"/>.</remarks>
    internal void Complete(ulong id, in ApplyResult result, int bytes) => Complete(id, result, isApplied: true, bytes);

    /// <summary>Ends every wait that is older than a limit.</summary>
    /// <param name="limit">Longest time a caller waits.</param>
    /// <param name="errorOf">Chooses the error by the timestamp at which the request started.</param>
    /// <returns>How many ended.</returns>
    public int Expire(TimeSpan limit, Func<long, EtcdError> errorOf)
    {
        long now = world.Clock.GetTimestamp();
        int expired = 0;
        foreach (KeyValuePair<ulong, Completion<ApplyResult>> waiting in _waiting.ToList())
        {
            long startedAt = waiting.Value.TimeoutSince;
            if (world.Clock.GetElapsedTime(startedAt, now) > limit)
            {
                Window?.OnTimedOut();
                Complete(waiting.Key, ApplyResult.Failed(errorOf(startedAt)), isApplied: false);
                expired++;
            }
        }

        return expired;
    }

    /// <summary>Ends every wait, now and later, because the member stops.</summary>
    public void Stop()
    {
        _stopped = true;
        Interlocked.MemoryBarrier();
        foreach ((ulong id, _) in _waiting.ToList())
        {
            Complete(id, ApplyResult.Failed(EtcdError.Stopped), isApplied: false);
        }
    }

    private void Complete(ulong id, in ApplyResult result, bool isApplied, int? bytes = null)
    {
        if (_waiting.Remove(id) is { } request)
        {
            Durations?.OnProposal((InternalRequestKind)request.Tag, request.StartedAt, isApplied);
            if (bytes is not null && request.IsExempt)
            {
                Window?.OnOtherApplied(request.Cost);
            }
            else if (bytes is not null)
            {
                Window?.OnApplied(request.Cost, request.StartedAt);
            }

            Window?.Leave(request.Cost, request.IsExempt);
            request.Complete(result);
        }
        else
        {
            if (bytes is not null)
            {
                Window?.OnOtherApplied(WriteWindow.CostOf(bytes.Value));
            }

            result.Discard();
        }
    }
}
