using System.Collections.Immutable;
using System.Globalization;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Replication.Peers;

/// <summary>What a member says about its part in a takeover, along with its member list.</summary>
/// <param name="Lost">The members that it ignores.</param>
/// <param name="IsFenced">Whether it has recorded them durably.</param>
internal sealed record TakeoverReport(ImmutableSortedSet<ulong> Lost, bool IsFenced)
{
    /// <summary>The members with which it takes over, including itself. It is empty once that is decided.</summary>
    public ImmutableSortedSet<ulong> Survivors { get; init; } = [];

    /// <summary>The end of its log, and whether it votes. The survivor with the greatest rank wins.</summary>
    public (ulong Term, ulong Index, bool IsVoter) Rank { get; init; }

    /// <summary>The last index of the log with which this member has won, or 0 if it does not say.</summary>
    public ulong WonAt { get; init; }

    /// <summary>Parses the result of <see cref="Format"/>, and returns null for any other text.</summary>
    public static TakeoverReport? Parse(string text) =>
        text.Split(';') is [var lostIds, var isFenced, var survivorIds, var term, var index, var isVoter, .. var rest]
        && MemberIds.TryParseAll(lostIds, out ImmutableSortedSet<ulong> lost)
        && MemberIds.TryParseAll(survivorIds, out ImmutableSortedSet<ulong> survivors)
        && ulong.TryParse(term, CultureInfo.InvariantCulture, out ulong lastTerm)
        && ulong.TryParse(index, CultureInfo.InvariantCulture, out ulong lastIndex)
            ? new(lost, isFenced == "1")
            {
                Survivors = survivors,
                Rank = (lastTerm, lastIndex, isVoter == "1"),
                WonAt = ulong.TryParse(rest.FirstOrDefault(), CultureInfo.InvariantCulture, out ulong won) ? won : 0,
            }
            : null;

    /// <summary>Returns the text for an HTTP header.</summary>
    public string Format() => string.Join(
        ';', MemberIds.ToList(Lost), IsFenced ? 1 : 0, MemberIds.ToList(Survivors), Rank.Term, Rank.Index,
        Rank.IsVoter ? 1 : 0, WonAt);
}
