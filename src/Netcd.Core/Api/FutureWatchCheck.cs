using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Api;

/// <summary>Ends the watches of a restored cluster that resume from a revision which it has not reached.</summary>
/// <remarks>
/// Their clients have seen changes that the restore undid, and would also miss the next ones. A compaction is the one
/// error on which every client reads its keys again. Other clusters accept future revisions, as etcd does.
/// </remarks>
internal sealed class FutureWatchCheck(
    WatchHub hub, ReadIndexQueue reads, Func<bool> isRestored, MemberTasks tasks, TimeProvider clock)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Checks a new watcher in the background.</summary>
    public void Begin(Watcher watcher)
    {
        if (isRestored() && hub.IsAhead(watcher))
        {
            tasks.Run("future watch check", stopping => CheckAsync(watcher, stopping));
        }
    }

    private async Task CheckAsync(Watcher watcher, CancellationToken stopping)
    {
        // This member may only be behind the one that the client comes from.
        while (hub.IsAhead(watcher) && await reads.WaitAsync() != EtcdError.None)
        {
            await clock.DelayAsync(RetryDelay, stopping);
        }

        hub.EndIfAhead(watcher);
    }
}
