using System.Collections.Concurrent;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.World;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Api;

/// <summary>
/// Waits until this member has applied the login that issued a token, because a client may present its token to a
/// lagging member. Thread-safe.
/// <para>
/// Forged tokens cannot exhaust memory: there is at most one wait per entry, and none for entries more than
/// <see cref="Reach"/> past the commit index.
/// </para>
/// </summary>
internal sealed class TokenWaits(AppliedIndex applied, RaftLoop raft, TimeSpan limit, TimeProvider clock)
{
    private const ulong Reach = 5000;

    private readonly ConcurrentDictionary<ulong, Task> _waits = new();

    /// <summary>Returns whether an entry has yet to be applied.</summary>
    public bool MustWait(ulong entry) => entry > applied.Value;

    /// <summary>Waits until an entry is applied, is known not to exist, or the time limit passes.</summary>
    public ValueTask WaitAsync(ulong entry)
    {
        if (!MustWait(entry) || entry > raft.CommitIndex + Reach)
        {
            return default;
        }

        return LimitedAsync(_waits.GetOrAdd(entry, Begin));
    }

    /// <summary>After a timeout, the token is still unknown, so the request is rejected as usual.</summary>
    private async ValueTask LimitedAsync(Task arrived) =>
        await arrived.WaitOrAsync(CatchUpAsync(arrived)).WaitAtMostAsync(limit, clock);

    /// <summary>A token from before a restore may name a future entry. A read barrier reveals that.</summary>
    private async Task CatchUpAsync(Task arrived)
    {
        if (await raft.Reads.WaitAsync() != EtcdError.None)
        {
            await arrived.WaitAtMostAsync(limit, clock);
        }
    }

    private Task Begin(ulong entry)
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        applied.WhenReached(entry, () =>
        {
            arrived.TrySetResult();
            _waits.TryRemove(entry, out _);
        });
        return arrived.Task;
    }
}
