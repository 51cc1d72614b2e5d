using System.Globalization;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Duties.Integrity;

/// <summary>The proof that a member had other keys at the same applied index.</summary>
/// <param name="Member">The member, which can be this one if it is outvoted.</param>
/// <param name="IsOutvoted">Whether it differs from a majority. Otherwise, it only differs from this member.</param>
/// <param name="Index">The applied index at which the difference was first seen.</param>
/// <param name="Agreed">The last revision at which the keys were seen to be equal, or 0 if they never were.</param>
/// <param name="Differed">The revision at which the difference was first seen.</param>
internal sealed record Difference(ulong Member, bool IsOutvoted, ulong Index, long Agreed, long Differed)
{
    /// <summary>Says between which revisions the keys began to differ.</summary>
    public string Period =>
        Agreed > 0 ? $"between revisions {Agreed} and {Differed}" : $"at or before revision {Differed}";

    /// <summary>Reads what <see cref="ToLine"/> wrote, or returns null.</summary>
    public static Difference? Parse(string line) =>
        line.Split(' ') is [var id, ("outvoted" or "disputed") and var kind, var first, var from, var to]
        && MemberIds.TryParse(id, out ulong member)
        && ulong.TryParse(first, CultureInfo.InvariantCulture, out ulong index)
        && long.TryParse(from, CultureInfo.InvariantCulture, out long agreed)
        && long.TryParse(to, CultureInfo.InvariantCulture, out long differed)
            ? new Difference(member, kind == "outvoted", index, agreed, differed)
            : null;

    /// <summary>Returns the line for <see cref="DivergentMembers"/> to store.</summary>
    public string ToLine() =>
        $"{MemberIds.ToText(Member)} {(IsOutvoted ? "outvoted" : "disputed")} {Index} {Agreed} {Differed}";
}
