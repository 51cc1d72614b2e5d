namespace Netcd.Core.State.Backend;

/// <summary>
/// Identifies one change by its transaction (<paramref name="Main"/>) and its position in that transaction
/// (<paramref name="Sub"/>).
/// </summary>
/// <param name="Main">The store revision of the transaction. An empty store is at 1, so the first write has 2.</param>
/// <param name="Sub">The zero-based position of the changed key within the transaction.</param>
internal readonly record struct Revision(long Main, long Sub) : IComparable<Revision>
{
    /// <inheritdoc/>
    public int CompareTo(Revision other) => Main != other.Main ? Main.CompareTo(other.Main) : Sub.CompareTo(other.Sub);

    /// <summary>Compares two revisions by their order in the history.</summary>
    public static bool operator <(Revision left, Revision right) => left.CompareTo(right) < 0;

    /// <summary>Compares two revisions by their order in the history.</summary>
    public static bool operator >(Revision left, Revision right) => left.CompareTo(right) > 0;

    /// <summary>Compares two revisions by their order in the history.</summary>
    public static bool operator <=(Revision left, Revision right) => left.CompareTo(right) <= 0;

    /// <summary>Compares two revisions by their order in the history.</summary>
    public static bool operator >=(Revision left, Revision right) => left.CompareTo(right) >= 0;
}
