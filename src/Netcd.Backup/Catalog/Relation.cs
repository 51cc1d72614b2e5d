namespace Netcd.Backup.Catalog;

/// <summary>What one timeline has proven about another.</summary>
/// <param name="Through">Both have the same keys up to this revision. It is 0 if nothing is proven.</param>
/// <param name="DiffersAt">A revision at which their keys differ, or 0 if none is known.</param>
/// <param name="Offset">
/// The ticks that turn a time of the other timeline into the latest time of this one at which it can have been. The
/// times of a timeline follow a monotonic clock, so this proves ages without trusting any date.
/// </param>
internal readonly record struct Relation(long Through, long DiffersAt, long Offset)
{
    public static readonly Relation Unknown = new(0, 0, long.MaxValue / 2);

    public static readonly Relation Self = new(long.MaxValue, 0, 0);
}
