using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Api;

/// <summary>
/// Handles v2 requests. Writes go through the Raft log, and reads use this member's v2 store. Thread-safe.
/// </summary>
/// <param name="proposer">Proposes writes.</param>
/// <param name="raft">Provides the barrier for linearizable reads.</param>
/// <param name="store">This member's v2 store.</param>
/// <param name="membership">The membership, from which v1 indexes are computed.</param>
/// <param name="releases">Tracks the etcd versions of the other members.</param>
/// <param name="clock">The clock for TTLs.</param>
/// <remarks>
/// etcd 3.6 and later crash on a v2 write in the log at every startup, so writes are rejected while the cluster has
/// such a member.
/// </remarks>
internal sealed class V2Api(Proposer proposer, RaftLoop raft, V2Store store, ClusterMembership membership, PeerReleases releases, TimeProvider clock)
{
    private static readonly EtcdVersion FirstWithoutV2 = EtcdVersion.Cluster(3, 6);

    /// <summary>The index of the last entry that is known to be committed.</summary>
    public ulong CommitIndex => raft.CommitIndex;

    /// <summary>The current Raft term.</summary>
    public ulong Term => raft.View.Term;

    /// <summary>Whether all members can apply v2 writes, as far as this member knows.</summary>
    public bool MayWrite => !membership.Release.IsSince(FirstWithoutV2) && !releases.AnySince(FirstWithoutV2);

    /// <summary>The store for local reads, watches and statistics.</summary>
    public V2Store Store => store;

    /// <summary>The state that snapshots and backups include, or null if the emulated version has no v2 API.</summary>
    public V2View? BackupView => membership.Release.HasStorageVersion ? null : Store.View;

    /// <summary>Returns whether the snapshots that clients request must leave out <see cref="BackupView"/>.</summary>
    /// <param name="data">That state.</param>
    /// <param name="hasV3Users">Whether v3 has authentication, so that only root gets a snapshot.</param>
    public static bool IsHiddenFromSnapshots(V2View? data, bool hasV3Users) =>
        !hasV3Users && data is { HasUsers: true };

    /// <summary>Nanoseconds since the Unix epoch.</summary>
    public long Now => V2Time.From(clock.GetUtcNow());

    /// <summary>The index of the last command, as v1 clients see it.</summary>
    public ulong V1Index => Store.V1.IndexAt(membership.View.Joined);

    /// <summary>Gives the writes of clients their turns.</summary>
    public required WriteAdmission Writes { get; init; }

    /// <summary>Reads what this member knows now.</summary>
    /// <param name="path">Full path with namespace.</param>
    /// <param name="recursive">Whole subtree.</param>
    public V2Result Get(string path, bool recursive) => Store.Get(path, recursive, Now);

    /// <summary>Reads linearizably, with a read barrier instead of an entry of its own.</summary>
    /// <param name="path">Full path with namespace.</param>
    /// <param name="recursive">Whole subtree.</param>
    public async ValueTask<V2Result> GetLinearizableAsync(string path, bool recursive)
    {
        EtcdError error = await raft.Reads.WaitAsync();
        return error == EtcdError.None ? Get(path, recursive) : NotApplied(error);
    }

    /// <summary>Returns the event of a write, or error 300 with the reason why it was not applied.</summary>
    public static V2Result ResultOf(in ApplyResult result) =>
        result.Error != EtcdError.None ? NotApplied(result.Error)
        : result.Response is V2Result { HasAnswer: true } applied ? applied
        : V2Result.Of(V2ErrorCode.RaftInternal, "received response with no Event/Watcher!", 0);

    private static V2Result NotApplied(EtcdError error) => V2Result.Of(V2ErrorCode.RaftInternal, error.Message(), 0);

    /// <summary>Proposes the write of a client in its turn, and waits until this member has applied it.</summary>
    public async ValueTask<V2Result> ProposeAsync(V2Request request, RequestOrigin origin) =>
        ResultOf(await StartAsync(request, origin));

    /// <summary>Does the same with one await less. Pass its result to <see cref="ResultOf"/>.</summary>
    public ValueTask<ApplyResult> StartAsync(V2Request request, in RequestOrigin origin)
    {
        ValueTask known = releases.WhenAskedAsync();
        return known.IsCompletedSuccessfully ? AdmitAsync(request, origin) : StartLaterAsync(request, origin, known);
    }

    private async ValueTask<ApplyResult> StartLaterAsync(V2Request request, RequestOrigin origin, ValueTask known)
    {
        await known;
        return await AdmitAsync(request, origin);
    }

    private ValueTask<ApplyResult> AdmitAsync(V2Request request, in RequestOrigin origin)
    {
        // A write waits as its entry, which needs half as much memory as its strings.
        (ulong Id, byte[] Entry) write = proposer.Encode(Marked(request));
        return Writes.TurnOf(origin, write.Entry.Length, out long? since) is { } turn
            ? StartInTurnAsync(write, turn)
            : StartNow(write, new ProposalTerms(0, origin, since));
    }

    private async ValueTask<ApplyResult> StartInTurnAsync((ulong Id, byte[] Entry) write, Ticket turn)
    {
        EtcdError error = await turn;
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        // A member of etcd 3.6 may have joined during the wait.
        await releases.WhenAskedAsync();
        return await StartNow(write, new ProposalTerms(0, turn.Origin, turn.WriteSince));
    }

    private ValueTask<ApplyResult> StartNow((ulong Id, byte[] Entry) write, in ProposalTerms terms) =>
        MayWrite ? proposer.ProposeV2Async(write, terms) : new(ApplyResult.Failed(EtcdError.V2WriteRefused));

    /// <summary>
    /// Records in the entry whether it may update a directory, so that all members and every replay apply it the same
    /// way.
    /// </summary>
    private V2Request Marked(V2Request request) =>
        request is { PrevExist: true, Value.Length: 0 } && releases.AllRunNetcd()
            ? request with { UpdatesDirectory = true }
            : request;
}
