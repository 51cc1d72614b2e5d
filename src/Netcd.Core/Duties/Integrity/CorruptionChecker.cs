using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;
using Answers = (ulong Id, Netcd.Core.Replication.Peers.PeerResult<Netcd.Core.Replication.Peers.PeerHash> Answer)[];

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Compares the key-value history of this member with that of the others by hash: at the start, at intervals, and after
/// compactions. Members whose data differs get the CORRUPT alarm. One check at a time; thread-safe.
/// </summary>
internal sealed class CorruptionChecker(MvccStore store, ClusterMembership membership, RaftLoop raft, Proposer proposer, IPeerCalls calls, IWorld world, TimeSpan timeLimit, ILog log)
{
    private long _checkedCompaction;

    /// <summary>Says whether the member would serve its keys.</summary>
    public required MemberFitness Fitness { get; init; }

    private LogField LocalId => ("local-member-id", MemberIds.ToText(membership.LocalId));

    /// <summary>Compares the data of a member that is about to start with that of the members that respond.</summary>
    /// <returns>The reason why the member must not start, or null.</returns>
    public async Task<string?> CheckAtStartAsync(InitialCheck judge, CancellationToken cancellation)
    {
        if (!Fitness.Service.Serves(ClientCalls.Keys))
        {
            // The check keeps wrong keys from clients. This member refuses them already, and must run to be repaired.
            log.Warn("skipping the initial corruption check, because this member serves no keys", [LocalId]);
            return null;
        }

        log.Info("starting initial corruption check", [LocalId, ("timeout", timeLimit)]);
        HashKvResult own;
        try
        {
            own = await HashAsync(0);
        }
        catch (Storage.InvalidDatabaseException) when (store.Backend.Damage.IsFound)
        {
            // The checksums keep the damaged pages from clients, and the member must run to be repaired.
            log.Warn("skipping the initial corruption check, because the database is damaged", [LocalId]);
            return null;
        }

        // Without a Raft snapshot, the membership is empty until the log is replayed, but the database has a copy.
        MembershipView view = membership.View.Members.IsEmpty
            ? await world.RunAsync("corruption check", () => MembershipReader.FromBackend(store.Backend))
            : membership.View;
        var hashes = new Dictionary<ulong, uint> { [membership.LocalId] = own.Hash };
        foreach ((ulong peer, PeerResult<PeerHash> answer) in await AskAllAsync(own, cancellation, view))
        {
            LogField[] fields = [LocalId, ("local-member-revision", own.HashRevision), ("local-member-compact-revision", own.CompactRevision), ("local-member-hash", own.Hash), ("remote-peer-id", MemberIds.ToText(peer)), ("remote-peer-hash", answer.Value?.Hash), ("remote-peer-compact-revision", answer.Value?.CompactRevision), ("error", Problem(answer))];
            if (answer.Succeeded
                && (answer.Value!.Hash == own.Hash || answer.Value.CompactRevision == own.CompactRevision))
            {
                hashes[peer] = answer.Value.Hash;
            }

            if (!answer.Succeeded)
            {
                log.Warn(answer.Error == EtcdError.Compacted ? "cannot fetch hash from remote peer; local member is behind" : "cannot fetch hash from slow remote peer", fields);
            }
            else if (answer.Value!.Hash != own.Hash && answer.Value.CompactRevision == own.CompactRevision)
            {
                log.Warn("found different hash values from remote peer", fields);
            }
            else if (answer.Value.Hash != own.Hash)
            {
                log.Warn("found different compact revision values from remote peer", fields);
            }
        }

        return await judge.JudgeAsync(view, own.HashRevision, hashes, cancellation);
    }

    /// <summary>The leader's comparison at intervals, at its present revision.</summary>
    public async Task CheckNowAsync(CancellationToken cancellation)
    {
        HashKvResult before = await HashAsync(0);
        Answers answers = await AskAllAsync(before, cancellation);
        if (await raft.Reads.WaitAsync() != EtcdError.None)
        {
            return;
        }

        HashKvResult after = await HashAsync(0);
        bool hasChanged = after.Hash != before.Hash;
        ulong? suspect = hasChanged && after.HashRevision == before.HashRevision && after.CompactRevision == before.CompactRevision ? membership.LocalId : null;
        int compared = 0;
        foreach ((ulong peer, PeerResult<PeerHash> answer) in answers)
        {
            if (!answer.Succeeded)
            {
                continue;
            }

            compared++;
            if (Contradiction(answer.Value!, before, after) is { } reason)
            {
                log.Warn(reason, [LocalId, ("remote-peer-id", MemberIds.ToText(peer)), ("local-member-hash", before.Hash), ("remote-peer-hash", answer.Value!.Hash)]);
                suspect ??= peer;
            }
        }

        if (suspect is { } id)
        {
            await RaiseAlarmAsync(id);
        }

        log.Info("finished peer corruption check", [("number-of-peers-checked", compared)]);
    }

    /// <summary>The leader's comparison of hashes that compactions left behind, newest first.</summary>
    public async Task CheckCompactionsAsync(CancellationToken cancellation)
    {
        int compared = 0;
        foreach (HashKvResult own in store.CompactionHashes.Reverse().Where(hash => hash.HashRevision > _checkedCompaction).ToArray())
        {
            Answers answers = await AskAllAsync(own, cancellation);
            compared++;
            if (answers.Length > 0 && await CompareAsync(own, answers))
            {
                break;
            }
        }

        log.Info("finished compaction hash check", [("number-of-hashes-checked", compared)]);
    }

    /// <summary>Groups the members by hash and raises the alarm for those outside of the majority.</summary>
    /// <returns>Whether older compactions need no look: all members agree here, or the difference was told.</returns>
    private async Task<bool> CompareAsync(HashKvResult own, Answers answers)
    {
        var hashes = new Dictionary<ulong, uint> { [membership.LocalId] = own.Hash };
        foreach ((ulong peer, PeerResult<PeerHash> answer) in answers)
        {
            if (!answer.Succeeded || answer.Value!.CompactRevision != own.CompactRevision)
            {
                string reason = answer.Succeeded ? $"the peer's CompactRevision {answer.Value!.CompactRevision} doesn't match leader's CompactRevision {own.CompactRevision}" : "no response";
                log.Warn("Skipped peer's hash", [LocalId, ("remote-peer-id", MemberIds.ToText(peer)), ("reason", reason)]);
                continue;
            }

            hashes[peer] = answer.Value.Hash;
        }

        (var vote, int compared) = (new KeyVote<uint>(hashes), hashes.Count - 1);
        if (vote.Against(membership.LocalId) is [])
        {
            if (compared < answers.Length)
            {
                return false;
            }

            log.Info("successfully checked hash on whole cluster", [("number-of-peers-checked", compared), ("revision", own.HashRevision), ("compactRevision", own.CompactRevision)]);
            _checkedCompaction = Math.Max(_checkedCompaction, own.HashRevision);
            return true;
        }

        ulong[] members = [membership.LocalId, .. answers.Select(static answer => answer.Id)];
        await BlameMinorityAsync(hashes, vote.Majority(members), own);
        return true;
    }

    private async Task BlameMinorityAsync(Dictionary<ulong, uint> hashes, ulong[]? majority, HashKvResult own)
    {
        if (majority is null)
        {
            log.Error("Detected compaction hash mismatch but cannot identify the corrupted members, so intentionally set the memberID as 0", [("leader-id", MemberIds.ToText(membership.LocalId)), ("leader-revision", own.HashRevision), ("leader-compact-revision", own.CompactRevision), ("leader-hash", own.Hash)]);
            await RaiseAlarmAsync(0);
            return;
        }

        foreach ((ulong id, uint hash) in hashes.Where(member => !majority.Contains(member.Key)))
        {
            log.Error("Detected compaction hash mismatch", [("leader-id", MemberIds.ToText(membership.LocalId)), ("leader-revision", own.HashRevision), ("leader-compact-revision", own.CompactRevision), ("leader-hash", own.Hash), ("minority-group-hash", hash), ("minority-group-member", MemberIds.ToText(id))]);
            await RaiseAlarmAsync(id);
        }
    }

    private static string? Contradiction(PeerHash peer, HashKvResult before, HashKvResult after) =>
        peer.CurrentRevision > after.CurrentRevision ? "revision from follower must be less than or equal to leader's"
        : peer.CompactRevision > after.CompactRevision ? "compact revision from follower must be less than or equal to leader's"
        : peer.CompactRevision == before.CompactRevision && peer.Hash != before.Hash ? "same compact revision then hashes must match"
        : null;

    private static string Problem(PeerResult<PeerHash> answer) => answer.IsAnswered ? answer.Error == EtcdError.None ? "" : answer.Error.Message() : answer.Reason;

    private Task<Answers> AskAllAsync(HashKvResult own, CancellationToken cancellation, MembershipView? view = null) =>
        new PeerHashes(membership, calls)
            .AskAsync((view ?? membership.View).Members, own.HashRevision, timeLimit, cancellation);

    /// <summary>Raises the alarm for a member; 0 when it cannot be told whose data is wrong.</summary>
    private async Task RaiseAlarmAsync(ulong memberId) => await proposer.ProposeAsync(
        InternalRequestKind.Alarm,
        new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = memberId, Alarm = AlarmType.Corrupt });

    private Task<HashKvResult> HashAsync(long revision) =>
        world.RunAsync("corruption check", () => store.HashKv(revision));
}
