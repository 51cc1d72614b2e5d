using System.Globalization;

namespace Netcd.Core.Bootstrap;

/// <summary>Carries a decision of <see cref="RepairPolicy"/> to a start.</summary>
/// <param name="Cause">The damage that was found.</param>
/// <param name="Step">What the next start does.</param>
/// <param name="Number">The index of the database to install, or else the size of the leader's if it is known.</param>
internal sealed record RepairRecord(string Cause, RepairStep Step, ulong Number = 0)
{
    /// <summary>The cause for replacing an intact database. It is stored, so it must not be reworded.</summary>
    public const string Divergence = "the member has different keys than the majority";

    /// <summary>Whether the database is intact, but its keys differ from those of the majority.</summary>
    public bool IsOfDivergence => Cause == Divergence;

    /// <summary>Whether the next start does not open the database.</summary>
    public bool SkipsDatabase => Step is RepairStep.Fetch or RepairStep.FetchOrWait;

    /// <summary>Reads the marker. Returns null if there is none, or if it is malformed.</summary>
    public static RepairRecord? Parse(string[] lines) => lines switch
    {
        [var cause] => new(cause, RepairStep.Check),
        [var cause, var index] when NumberOf(index) > 0 => new(cause, RepairStep.Install, NumberOf(index)),
        [var cause, var name, var size] when Enum.TryParse(name, out RepairStep step) =>
            new(cause, step, NumberOf(size)),
        _ => null,
    };

    public string[] ToLines() => [Cause, $"{Step}", Number.ToString(CultureInfo.InvariantCulture)];

    private static ulong NumberOf(string text) =>
        ulong.TryParse(text, CultureInfo.InvariantCulture, out ulong number) ? number : 0;
}
