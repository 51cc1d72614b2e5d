using System.Collections.Immutable;
using System.Globalization;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The state of a member in a takeover. It stays after the takeover, because the logs of the lost members
/// conflict with this one, and a restart hears other members before it has replayed their removal.
/// </summary>
/// <param name="Lost">The members that this one ignores permanently, from all takeovers so far.</param>
/// <param name="Stage">What remains to be done.</param>
/// <param name="Revision">The revision at which <see cref="TakeoverStage.Skipping"/> continues.</param>
internal sealed record TakeoverRecord(ImmutableSortedSet<ulong> Lost, TakeoverStage Stage, long Revision = 0)
{
    /// <summary>The record of a member that has never taken part in a takeover.</summary>
    public static readonly TakeoverRecord None = new([], TakeoverStage.Fenced);

    /// <summary>Whether the log must be committed, and the lost members removed.</summary>
    public bool HasWon => Stage is TakeoverStage.Won or TakeoverStage.WonWithLoss;

    /// <summary>Reads the marker. Returns null if it is malformed.</summary>
    public static TakeoverRecord? Parse(string[] lines) => lines switch
    {
        [] => None,
        [var ids, var name, var number] when MemberIds.TryParseAll(ids, out ImmutableSortedSet<ulong> lost)
            && Enum.TryParse(name, out TakeoverStage stage) && stage.ToString() == name
            && long.TryParse(number, CultureInfo.InvariantCulture, out long revision) => new(lost, stage, revision),
        _ => null,
    };

    /// <summary>Stores the record durably. One without lost members deletes the marker.</summary>
    public void Write(Markers markers) => markers.Write(
        Marker.Takeover,
        Lost.IsEmpty ? [] : [MemberIds.ToList(Lost), $"{Stage}", Revision.ToString(CultureInfo.InvariantCulture)]);
}
