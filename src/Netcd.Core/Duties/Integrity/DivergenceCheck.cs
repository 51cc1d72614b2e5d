using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Compares the hashes of the keys while a member runs etcd or an earlier release, and so has no fingerprint. It names
/// the members that a majority of the voters contradicts. Each compaction leaves a hash behind, which makes that free.
/// </summary>
internal sealed class DivergenceCheck(
    MvccStore store, ClusterMembership membership, PeerHashes peers, IWorld world, ILog log)
{
    private volatile bool _hasComparedCompaction;

    /// <summary>Receives the result of each comparison.</summary>
    public required DivergentMembers Divergent { get; init; }

    /// <summary>Tells whether this comparison is needed.</summary>
    public required AgreementCheck Fingerprints { get; init; }

    /// <summary>Compares the hash of the newest compaction at an interval, until it is canceled.</summary>
    public async Task RunAsync(TimeSpan interval, CancellationToken cancellation)
    {
        long compared = 0;
        while (true)
        {
            // The wait lets the other members finish the same compaction.
            HashKvResult newest = store.CompactionHashes.LastOrDefault();
            await world.Clock.DelayAsync(interval, cancellation);
            if (IsNeeded() && newest.HashRevision > compared)
            {
                compared = newest.HashRevision;
                _hasComparedCompaction |= await CompareAsync(newest, cancellation);
            }
        }
    }

    /// <summary>Hashes all keys on every member, unless a compaction was compared since the last call.</summary>
    /// <exception cref="IOException">The database is damaged.</exception>
    public async Task CompareAllIfNeededAsync(CancellationToken cancellation)
    {
        if (IsNeeded() && !_hasComparedCompaction)
        {
            await CompareAllAsync(cancellation);
        }

        _hasComparedCompaction = false;
    }

    /// <summary>Hashes all keys when a dispute begins that a member without a fingerprint could decide.</summary>
    public async Task DecideDisputesAsync(AgreementOutcome outcome, CancellationToken cancellation)
    {
        for (ulong decided = 0; ;)
        {
            await outcome.NextDifference.WaitOrCancelAsync(cancellation);
            if (outcome.Verdict.Differences.FirstOrDefault(static each => !each.IsOutvoted) is { } dispute
                && dispute.Index != decided && IsNeeded())
            {
                decided = dispute.Index;
                await CompareAllAsync(cancellation);
            }
        }
    }

    private async Task CompareAllAsync(CancellationToken cancellation)
    {
        if (!store.Backend.Damage.IsFound
            && await world.RunAsync("hash", () => store.HashKv(0)) is { Error: EtcdError.None } own)
        {
            await CompareAsync(own, cancellation);
        }
    }

    /// <summary>Also drops the findings of this check once the fingerprints have taken its place.</summary>
    private bool IsNeeded()
    {
        bool? isCovered = Fingerprints.CoversAll;
        if (isCovered == true)
        {
            Divergent.Update([], isComplete: true);
        }

        return isCovered == false;
    }

    /// <returns>Whether every member gave a hash that could be compared.</returns>
    private async Task<bool> CompareAsync(HashKvResult own, CancellationToken cancellation)
    {
        var answers = await peers.AskAsync(own.HashRevision, store.Backend.Size, cancellation);
        Dictionary<ulong, uint> hashes = PeerHashes.Comparable(answers, own.CompactRevision);
        bool isComplete = hashes.Count == answers.Length;
        hashes[membership.LocalId] = own.Hash;
        var vote = new KeyVote<uint>(hashes);
        string[] differing = vote.Against(membership.LocalId) is [] ? []
            : vote.Majority([.. membership.View.Voters()]) is { } majority
                ? [.. hashes.Keys.Except(majority).Select(MemberIds.ToText)]
            : [DivergentMembers.Unknown];

        Divergent.Update(differing, isComplete);
        Fingerprints.Wake();

        // A tie among the members that responded says nothing new if an earlier majority has named one of them.
        if (differing.Intersect(Divergent.Ids).Any())
        {
            log.Warn(
                differing is [DivergentMembers.Unknown]
                    ? "the members have different keys, and no majority agrees; compare them with `etcdctl endpoint "
                      + "hashkv --cluster`"
                    : "a member has different keys than the majority; replace it with `etcdctl member replace`",
                [
                    ("divergent-member-ids", string.Join(',', differing)),
                    ("revision", own.HashRevision),
                    ("hashes", string.Join(',', hashes.Select(static m => $"{MemberIds.ToText(m.Key)}={m.Value}"))),
                ]);
        }

        return isComplete;
    }
}
