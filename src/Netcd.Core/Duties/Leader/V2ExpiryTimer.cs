using Netcd.Core.Api;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.V2;

namespace Netcd.Core.Duties.Leader;

/// <summary>Removes expired v2 keys through the log while this member leads, so that all members remove the same ones.</summary>
internal static class V2ExpiryTimer
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public static void Start(V2Api v2, RaftLoop raft, Proposer proposer, MemberTasks tasks, TimeProvider clock) =>
        tasks.Every("v2 expiry check", Interval, clock, () =>
        {
            if (v2.Store.HasExpiring && raft.View.IsLeader && v2.MayWrite)
            {
                long now = v2.Now;
                tasks.Run("v2 expiry", async _ => await proposer.ProposeAsync(
                    id => V2RequestCodec.Encode(new V2Request { Id = id, Method = V2Request.Sync, Time = now })));
            }
        });
}
