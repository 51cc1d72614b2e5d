using System.Collections.Immutable;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The state of a member in a takeover. It stays after the takeover, because the logs of the lost members
/// conflict with this one, and a restart hears other members before it has replayed their removal.
/// </summary>
/// <param name="Lost">The members that this one ignores permanently, from all takeovers so far.</param>
/// <param name="Stage">What remains to be done.</param>
internal sealed record TakeoverRecord(ImmutableSortedSet<ulong> Lost, TakeoverStage Stage)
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
            && ParseStage(name) is { } stage && number.All(char.IsAsciiDigit) => new(lost, stage),
        _ => null,
    };

    /// <summary>Stores the record durably. One without lost members deletes the marker.</summary>
    /// <remarks>The third line is unused, but earlier releases require it.</remarks>
    public void Write(Markers markers) =>
        markers.Write(Marker.Takeover, Lost.IsEmpty ? [] : [MemberIds.ToList(Lost), $"{Stage}", "0"]);

    /// <remarks>
    /// Up to netcd 0.10, a winner went through two more stages to raise the revision. It heard no other member in
    /// those, so it can repeat the step that it has won.
    /// </remarks>
    private static TakeoverStage? ParseStage(string name) =>
        name is "Snapshotting" or "Skipping" ? TakeoverStage.WonWithLoss
        : Enum.TryParse(name, out TakeoverStage stage) && stage.ToString() == name ? stage
        : null;
}
