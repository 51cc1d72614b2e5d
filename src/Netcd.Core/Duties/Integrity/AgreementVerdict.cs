using System.Collections.Immutable;
using Netcd.Core.Replication.Peers;

namespace Netcd.Core.Duties.Integrity;

/// <summary>What one member has concluded from all comparisons since its start. Immutable and pure.</summary>
/// <param name="Self">The member.</param>
/// <param name="Differences">The differences that stand, ordered by member. Silence clears none.</param>
internal sealed record AgreementVerdict(ulong Self, ImmutableArray<Difference> Differences)
{
    /// <summary>Whether the member has agreed with a majority of the voters since its start.</summary>
    public bool IsConfirmed { get; private init; }

    /// <summary>The last revision at which each other member had the same keys as this one.</summary>
    public ImmutableDictionary<ulong, long> Agreed { get; private init; } = ImmutableDictionary<ulong, long>.Empty;

    /// <summary>Whether the member must not serve its keys.</summary>
    public bool Refuses => Cause is not null;

    /// <summary>The difference that is evidence against this member, or null if there is none.</summary>
    public Difference? Cause =>
        Differences.FirstOrDefault(each => each.IsOutvoted && each.Member == Self)
        ?? Differences.FirstOrDefault(each => !each.IsOutvoted && !IsConfirmed && Accusers.Contains(each.Member));

    // The members whose dispute with this one counts against it. They are not stored, because a dispute that was only
    // read from the disk may be with a member that never returns.
    private ImmutableHashSet<ulong> Accusers { get; init; } = [];

    /// <summary>Forgets the members that have left the cluster.</summary>
    public AgreementVerdict Among(IReadOnlyCollection<ulong> members) => this with
    {
        Differences = Differences.RemoveAll(each => !members.Contains(each.Member)),
        Agreed = Agreed.RemoveRange(Agreed.Keys.Except(members)),
        Accusers = Accusers.Intersect(members),
    };

    /// <summary>Notes the members that had the same keys as this one, each at an index of its own.</summary>
    /// <param name="matches">Those members, including this one.</param>
    /// <param name="voters">All voters of the cluster.</param>
    public AgreementVerdict AfterMatches(
        IReadOnlyDictionary<ulong, FingerprintPoint> matches, IReadOnlyCollection<ulong> voters)
    {
        ulong[] agreeing = [.. matches.Keys.Where(id => IsNews(id, matches[id].Index))];
        bool isMajority = KeyVote.IsMajority(agreeing, voters);
        return this with
        {
            IsConfirmed = IsConfirmed || isMajority,
            Agreed = Agreed.SetItems(
                agreeing.Where(id => id != Self).Select(id => KeyValuePair.Create(id, matches[id].Revision))),
            Differences = Differences.RemoveAll(
                each => agreeing.Contains(each.Member) && (isMajority || !each.IsOutvoted)),
            Accusers = Accusers.Except(agreeing),
        };
    }

    /// <summary>Judges states that were all taken at the same applied index.</summary>
    /// <param name="states">The state of this member and of those that gave one.</param>
    /// <param name="voters">All voters of the cluster, including silent ones and those that run etcd.</param>
    /// <param name="confirmed">The other members that have agreed with a majority since their start.</param>
    public AgreementVerdict AfterVote(
        IReadOnlyDictionary<ulong, FingerprintPoint> states,
        IReadOnlyCollection<ulong> voters,
        IReadOnlyCollection<ulong> confirmed)
    {
        FingerprintPoint own = states[Self];
        var vote = new KeyVote<FingerprintPoint>(states);
        if (vote.Majority(voters) is not { } majority)
        {
            (ulong[] rivals, bool canBeRight) = vote.Dispute(Self, voters, id => IsNamed(id) || IsNamed(Self));
            return With(Differences, rivals.Select(id => Describe(id, isOutvoted: false, [id]))) with
            {
                Accusers = Accusers.Union(canBeRight ? rivals.Intersect(confirmed) : rivals),
            };
        }

        return With(
            Differences.Where(each => each.IsOutvoted && (!majority.Contains(each.Member) || own.Index < each.Index)),
            states.Keys.Except(majority).Select(id => Describe(id, isOutvoted: true, id == Self ? majority : [id])));

        Difference Describe(ulong id, bool isOutvoted, IEnumerable<ulong> others) =>
            Differences.FirstOrDefault(each => each.Member == id) is { } known
                ? known with { IsOutvoted = isOutvoted }
                : new(id, isOutvoted, own.Index, others.Max(other => Agreed.GetValueOrDefault(other)),
                    Math.Max(own.Revision, others.Max(other => states[other].Revision)));
    }

    /// <summary>Returns whether a majority has outvoted a member.</summary>
    public bool IsNamed(ulong id) => Differences.Any(each => each.Member == id && each.IsOutvoted);

    /// <summary>A member that lags can match at an index before the difference, which proves nothing.</summary>
    private bool IsNews(ulong id, ulong index) =>
        !Differences.Any(each => (each.Member == id || each.Member == Self) && index < each.Index);

    private AgreementVerdict With(IEnumerable<Difference> kept, IEnumerable<Difference> found) => this with
    {
        Differences = [.. found.UnionBy(kept, static each => each.Member).OrderBy(static each => each.Member)],
    };
}
