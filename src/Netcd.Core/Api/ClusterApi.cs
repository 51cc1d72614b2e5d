using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Raft;
using Netcd.Telemetry.Logging;
using Member = Netcd.Core.State.Membership.Member;

namespace Netcd.Core.Api;

/// <summary>
/// Handles membership requests. Thread-safe.
/// <para>
/// A change that would endanger the quorum is rejected here, based on this member's current view. A change that
/// conflicts with the membership is rejected when it is applied, so that all members decide the same way.
/// </para>
/// </summary>
internal sealed class ClusterApi(
    AuthApi auth, MemberOptions options, ClusterMembership membership, PeerConnections connections, Proposer proposer, RaftLoop raft, LeaderCalls leader, IPeerCalls peers, PromotionMetrics promotions, TimeProvider clock, ILog log)
{
    /// <summary>The fraction of the leader's log that a learner must have before it can be promoted.</summary>
    private const double ReadyPart = 0.9;

    /// <summary>The cluster ID.</summary>
    public ulong ClusterId => membership.ClusterId;

    /// <summary>The ID of this member.</summary>
    public ulong MemberId => membership.LocalId;

    /// <summary>The etcd version that this member emulates.</summary>
    public EtcdRelease Release => membership.Release;

    /// <summary>This member's view of its role, the term and the leader.</summary>
    public RaftView Raft => raft.View;

    /// <summary>Whether this member knows a leader.</summary>
    public bool HasLeader => raft.View.Leader != RaftId.None;

    /// <summary>Whether the leader was lost less than an election timeout ago and has no successor yet.</summary>
    public bool IsBetweenLeaders => raft.IsBetweenLeaders;

    /// <inheritdoc cref="RaftLoop.Search"/>
    internal LeaderSearch Search => raft.Search;

    /// <summary>The leader, or null if none is known.</summary>
    public Member? Leader => membership.View.Find(raft.View.Leader);

    /// <summary>Whether this member is a learner.</summary>
    public bool IsLearner => membership.IsLocalLearner;

    /// <summary>This member's view of the members and the cluster version.</summary>
    public MembershipView Membership => membership.View;

    /// <summary>Returns whether messages have recently arrived from the given member.</summary>
    public bool IsConnected(ulong id) => connections.IsConnected(id);

    /// <summary>Completes when <see cref="IsBetweenLeaders"/> is false, so within an election timeout.</summary>
    public ValueTask WaitForElectionAsync() => leader.WaitForElectionAsync();

    /// <summary>Lists the members.</summary>
    /// <returns>A result whose response is a <see cref="MemberListResponse"/>.</returns>
    public async ValueTask<ApplyResult> ListAsync(Credentials credentials, MemberListRequest request)
    {
        EtcdError error = auth.RequireUser(credentials, out _);
        error = error == EtcdError.None && request.Linearizable ? await raft.Reads.WaitAsync() : error;
        return ResultOf(error, new MemberListResponse { Members = { MessagesOf(membership.View.Members) } });
    }

    /// <summary>Adds a member, which must be started afterward.</summary>
    /// <returns>A result whose response is a <see cref="MemberAddResponse"/>.</returns>
    public async ValueTask<ApplyResult> AddAsync(Credentials credentials, MemberAddRequest request)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        (error, MembershipView view) = await ProposeAdditionAsync(request.PeerURLs, request.IsLearner, out Member? added);
        return error != EtcdError.None ? ApplyResult.Failed(error)
            : ResultOf(error, new MemberAddResponse { Member = MessageOf(added!), Members = { MessagesOf(view.Members) } });
    }

    /// <summary>Removes a member permanently.</summary>
    /// <returns>A result whose response is a <see cref="MemberRemoveResponse"/>.</returns>
    public async ValueTask<ApplyResult> RemoveAsync(Credentials credentials, MemberRemoveRequest request)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        (error, MembershipView view) = await ProposeRemovalAsync(request.ID);
        return ResultOf(error, new MemberRemoveResponse { Members = { MessagesOf(view.Members) } });
    }

    /// <summary>Changes a member's peer URLs.</summary>
    /// <returns>A result whose response is a <see cref="MemberUpdateResponse"/>.</returns>
    public async ValueTask<ApplyResult> UpdateAsync(Credentials credentials, MemberUpdateRequest request)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        (error, MembershipView view) = await ProposeUpdateAsync(request.ID, request.PeerURLs);
        return ResultOf(error, new MemberUpdateResponse { Members = { MessagesOf(view.Members) } });
    }

    /// <summary>Promotes a learner to a voter. The leader decides whether the learner is ready.</summary>
    /// <returns>A result whose response is a <see cref="MemberPromoteResponse"/>.</returns>
    /// <exception cref="OperationCanceledException">The request was canceled.</exception>
    public async ValueTask<ApplyResult> PromoteAsync(Credentials credentials, MemberPromoteRequest request, CancellationToken cancellation)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        (error, ImmutableArray<Member> members) =
            await PromoteAtLeaderAsync(request.ID, credentials.Token, cancellation);
        return ResultOf(error, new MemberPromoteResponse { Members = { MessagesOf(members) } });
    }

    /// <summary>Adds a member without a check of permissions, and returns the members after the change.</summary>
    public ValueTask<(EtcdError Error, MembershipView View)> ProposeAdditionAsync(
        IReadOnlyList<string> peerUrls, bool isLearner, out Member? added)
    {
        added = null;
        if (!MemberUrls.TryParseAll(peerUrls, out string[] urls, out _))
        {
            return Refuse(EtcdError.MemberBadUrls);
        }

        added = new Member { Id = NewId(urls), PeerUrls = [.. urls], IsLearner = isLearner };
        EtcdError error = MayAdd(isLearner);
        return error != EtcdError.None ? Refuse(error)
            : isLearner ? AddLearnerAsync(MembershipChange.AddLearner(added, membership.MaxLearners))
            : ProposeAsync(MembershipChange.Add(added));
    }

    /// <summary>Removes a member without a check of permissions, and returns the members after the change.</summary>
    public ValueTask<(EtcdError Error, MembershipView View)> ProposeRemovalAsync(ulong id)
    {
        EtcdError error = MayRemove(id);
        return error == EtcdError.None ? ProposeAsync(MembershipChange.Remove(id)) : Refuse(error);
    }

    /// <summary>Changes a member's peer URLs without a check of permissions, and returns the members after the change.</summary>
    public ValueTask<(EtcdError Error, MembershipView View)> ProposeUpdateAsync(
        ulong id, IReadOnlyList<string> peerUrls) =>
        MemberUrls.TryParseAll(peerUrls, out _, out _)
            ? ProposeAsync(MembershipChange.Update(membership.View, id, [.. peerUrls.Select(static url => url.Trim())]))
            : Refuse(membership.View.Find(id) is null ? EtcdError.MemberNotFound : EtcdError.MemberBadUrls);

    private async ValueTask<(EtcdError Error, ImmutableArray<Member> Members)> PromoteAtLeaderAsync(
        ulong id, string? token, CancellationToken cancellation)
    {
        PeerResult<ImmutableArray<Member>> result = await PromoteHereAsync(id);
        if (!result.IsAnswered)
        {
            result = await leader.AskAsync(
                () => PromoteHereAsync(id),
                (url, timeout) => peers.PromoteAsync(url, id, token, timeout, cancellation),
                static _ => true,
                cancellation);
        }

        return (result.Error, result.Succeeded ? result.Value : []);
    }

    /// <summary>Promotes a learner if this member leads, and otherwise returns no answer.</summary>
    public async ValueTask<PeerResult<ImmutableArray<Member>>> PromoteHereAsync(ulong id)
    {
        EtcdError? readiness = await ReadinessAsync(id);
        if (readiness is null)
        {
            return PeerResult<ImmutableArray<Member>>.NoAnswer(EtcdError.NotLeader.Message());
        }

        PeerResult<ImmutableArray<Member>> result = await PromoteReadyAsync(id, readiness.Value);
        promotions.Count(result.Error);
        return result;
    }

    private static ApplyResult ResultOf(EtcdError error, object response) => error == EtcdError.None ? new(error, 0, null, response) : ApplyResult.Failed(error);

    private static IEnumerable<Protocol.Rpc.Member> MessagesOf(ImmutableArray<Member> members) => members.Select(MessageOf);

    private static Protocol.Rpc.Member MessageOf(Member member) =>
        new() { ID = member.Id, Name = member.Name, IsLearner = member.IsLearner, PeerURLs = { member.PeerUrls }, ClientURLs = { member.ClientUrls } };

    private async ValueTask<PeerResult<ImmutableArray<Member>>> PromoteReadyAsync(ulong id, EtcdError error)
    {
        if (error == EtcdError.None && options.StrictReconfigurationCheck && !ReconfigurationGuard.MayPromote(membership.View))
        {
            log.Warn("rejecting member promote request; not enough healthy members", Refused(id, EtcdError.NotEnoughStartedMembers));
            error = EtcdError.NotEnoughStartedMembers;
        }

        // A learner that has caught up may have gone down since, and it counts toward the quorum as soon as it is
        // promoted. Promoting a voter cannot raise the quorum, because that change fails when it is applied.
        bool isVoter = membership.View.Find(id) is { IsLearner: false };
        if (error == EtcdError.None && options.StrictReconfigurationCheck && !isVoter
            && connections.ConnectedVotersWith(id) < ReconfigurationGuard.Quorum(membership.View.Voters().Length + 1))
        {
            log.Warn(
                "rejecting member promote request; the connected voters would not form a quorum",
                Refused(id, EtcdError.Unhealthy));
            error = EtcdError.Unhealthy;
        }

        if (error != EtcdError.None)
        {
            return PeerResult<ImmutableArray<Member>>.Failed(error);
        }

        (error, MembershipView view) = await ProposeAsync(MembershipChange.Promote(id));
        return error == EtcdError.None ? PeerResult<ImmutableArray<Member>>.Of(view.Members) : PeerResult<ImmutableArray<Member>>.Failed(error);
    }

    /// <summary>Keeps a surplus learner out of the log, where a member of etcd would apply its own limit.</summary>
    private async ValueTask<(EtcdError Error, MembershipView View)> AddLearnerAsync(MembershipChange change)
    {
        EtcdError error = IsSurplus() ? await raft.Reads.WaitAsync() : EtcdError.None;
        error = error == EtcdError.None && IsSurplus() ? EtcdError.TooManyLearners : error;
        return error == EtcdError.None ? await ProposeAsync(change) : (error, membership.View);

        bool IsSurplus() => membership.Validate(change) == MembershipError.TooManyLearners;
    }

    /// <summary>
    /// Derives an ID from the URLs and the time in seconds, as etcd does. A member that is replaced twice within a
    /// second would get the ID of its removed predecessor, which the cluster rejects, so such IDs are skipped.
    /// </summary>
    private ulong NewId(string[] urls)
    {
        for (long time = clock.GetUtcNow().ToUnixTimeSeconds(); ; time++)
        {
            ulong id = MemberIds.Compute(urls, "", time);
            if (!membership.View.IsRemoved(id))
            {
                return id;
            }
        }
    }

    private EtcdError MayAdd(bool isLearner)
    {
        if (!options.StrictReconfigurationCheck)
        {
            return EtcdError.None;
        }

        MembershipView view = membership.View;
        if (!isLearner && !ReconfigurationGuard.MayAddVoter(view))
        {
            log.Warn("rejecting member add request; not enough healthy members", Refused(0, EtcdError.NotEnoughStartedMembers));
            return EtcdError.NotEnoughStartedMembers;
        }

        int voters = view.Voters().Length;
        if (voters > 1 && connections.HealthyVoters < ReconfigurationGuard.Quorum(voters + 1))
        {
            log.Warn("rejecting member add request; local member has not been connected to majority peers, reconfigure breaks active quorum", Refused(0, EtcdError.Unhealthy));
            return EtcdError.Unhealthy;
        }

        return EtcdError.None;
    }

    private EtcdError MayRemove(ulong id)
    {
        MembershipView view = membership.View;
        if (!options.StrictReconfigurationCheck || view.Find(id) is { IsLearner: true })
        {
            return EtcdError.None;
        }

        if (!ReconfigurationGuard.MayRemove(view, id))
        {
            log.Warn("rejecting member remove request; not enough healthy members", Refused(id, EtcdError.NotEnoughStartedMembers));
            return EtcdError.NotEnoughStartedMembers;
        }

        // A member that is down is not part of the active quorum, so removing it is safe.
        bool isDown = id != membership.LocalId && !connections.IsConnected(id);
        int voters = view.Voters().Length;
        if (!isDown && connections.HealthyVoters - 1 < 1 + ((voters - 1) / 2))
        {
            log.Warn("rejecting member remove request; local member has not been connected to all peers, reconfigure breaks active quorum", Refused(id, EtcdError.Unhealthy));
            return EtcdError.Unhealthy;
        }

        return EtcdError.None;
    }

    /// <summary>
    /// Checks whether a learner has enough of the log. The result is null if this member is not the leader.
    /// </summary>
    private Task<EtcdError?> ReadinessAsync(ulong id)
    {
        var answer = new TaskCompletionSource<EtcdError?>(TaskCreationOptions.RunContinuationsAsynchronously);
        raft.Run(node =>
        {
            ulong? learner = null;
            ulong own = 0;
            RaftStatus status = node.Status();
            foreach (ProgressStatus progress in status.Progress)
            {
                learner = progress.Id == id ? progress.Match : learner;
                own = progress.Id == membership.LocalId ? progress.Match : own;
            }

            answer.SetResult(status.Progress.IsEmpty ? null
                : learner is null ? EtcdError.MemberNotFound
                : learner.Value < own * ReadyPart ? EtcdError.LearnerNotReady
                : EtcdError.None);
        });
        return answer.Task;
    }

    private async ValueTask<(EtcdError Error, MembershipView View)> ProposeAsync(MembershipChange change)
    {
        ApplyResult result = await proposer.ProposeAsync(change);
        if (result.Error == EtcdError.None)
        {
            log.Info("applied a configuration change through raft", [
                ("local-member-id", MemberIds.ToText(membership.LocalId)),
                ("raft-conf-change", change.ToConfChange(0).Type.ToString()),
                ("raft-conf-change-node-id", MemberIds.ToText(change.Id))]);
        }

        return (result.Error, result.Response as MembershipView ?? membership.View);
    }

    private ValueTask<(EtcdError Error, MembershipView View)> Refuse(EtcdError error) => new((error, membership.View));

    private LogField[] Refused(ulong id, EtcdError error) => [
        ("local-member-id", MemberIds.ToText(membership.LocalId)),
        ("requested-member-id", MemberIds.ToText(id)),
        ("error", error.Message())];
}
