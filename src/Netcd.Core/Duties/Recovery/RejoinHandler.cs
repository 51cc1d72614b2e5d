using System.Collections.Immutable;
using Netcd.Core.Api;
using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;
using Result = Netcd.Core.Replication.Peers.PeerResult<System.Collections.Immutable.ImmutableArray<Netcd.Core.State.Membership.Member>>;

namespace Netcd.Core.Duties.Recovery;

/// <summary>
/// <c>--auto-rejoin</c> at the members that still have their data: removes a member that has lost its own, and adds a learner at its URLs. A request may be
/// repeated after any step. Thread-safe.
/// </summary>
internal sealed class RejoinHandler(
    ClusterApi cluster, RaftLoop raft, MemberOptions options, Markers markers, IWorld world, ILog log)
{
    private readonly PendingRejoins _pending = new(world, markers);

    /// <summary>Replaces a member.</summary>
    /// <param name="lost">Its peer URLs, and its old id, so that a late request cannot remove its successor.</param>
    /// <returns>The members, among which one at these URLs has never started.</returns>
    public async ValueTask<Result> ReplaceAsync(Member lost)
    {
        try
        {
            return await RemoveAndAddAsync(lost);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Result.NoAnswer($"member {options.Name} cannot record the replacement: {e.Message}");
        }
    }

    private async ValueTask<Result> RemoveAndAddAsync(Member lost)
    {
        EtcdError error = await raft.Reads.WaitAsync();
        if (error == EtcdError.None && At(lost.PeerUrls) is { } old
            && (old.IsStarted || raft.Starts.Ids.Contains(old.Id)))
        {
            if (old.Id != lost.Id || old.Id == cluster.MemberId || cluster.IsConnected(old.Id))
            {
                return Result.NoAnswer($"member {MemberIds.ToText(old.Id)} at these peer URLs may still be running");
            }

            log.Warn(
                "replacing a member that restarted without its data",
                [("member-id", MemberIds.ToText(old.Id)), ("name", old.Name)]);
            _pending.Set(old.PeerUrls, isPending: true);
            (error, _) = await cluster.ProposeRemovalAsync(old.Id);
        }

        if (error == EtcdError.None && At(lost.PeerUrls) is null)
        {
            // The caller is no etcd user, so without --auto-join it may only take the place that a member had.
            if (!options.AutoJoin && !_pending.Contains(lost.PeerUrls))
            {
                return Result.NoAnswer("no member has these peer URLs; add one with `etcdctl member add`");
            }

            (error, _) = await cluster.ProposeAdditionAsync(lost.PeerUrls, isLearner: true, out _);
        }

        if (error == EtcdError.None)
        {
            _pending.Set(lost.PeerUrls, isPending: false);
        }

        return error == EtcdError.None ? Result.Of(cluster.Membership.Members) : Result.NoAnswer(error.Message());
    }

    private Member? At(ImmutableArray<string> peerUrls) => cluster.Membership.Members.FirstOrDefault(member => MemberUrls.SameSet(member.PeerUrls, peerUrls));
}
