using System.Globalization;
using Netcd.Core.Bootstrap;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Allows one repair of different keys in a day. A member that differs again has a cause that a repair does not remove,
/// and each repair keeps another database on its disk.
/// </summary>
/// <remarks>
/// <c>member/divergence-repair</c> has the time of the last repair. After a denial, it also has the index of that
/// difference, so that the member still stays out when it is restarted on a later day.
/// </remarks>
internal sealed class DivergenceRepairLimit(Markers markers, TimeProvider clock)
{
    private static readonly TimeSpan Period = TimeSpan.FromDays(1);

    /// <summary>The file that an operator deletes to allow another repair.</summary>
    public string Path => markers.PathOf(Marker.DivergenceRepair);

    private string[] Lines => markers[Marker.DivergenceRepair];

    /// <summary>Returns whether the difference at an index may be repaired, and records a denial.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public bool Allows(ulong index)
    {
        // A repair in the future, after the clock was set back, counts as a recent one.
        if (Lines is [] || (!HasDenied(index) && clock.GetUtcNow() - ReadLast() >= Period))
        {
            return true;
        }

        markers.Write(Marker.DivergenceRepair, Lines[0], $"{index}");
        return false;
    }

    /// <summary>Returns whether the repair of the difference at an index was denied.</summary>
    public bool HasDenied(ulong index) => Lines.Skip(1).Contains($"{index}");

    /// <summary>Returns when the last repair began, or null if there was none.</summary>
    public DateTimeOffset? ReadLast() =>
        Lines is [var last, ..] ? DateTimeOffset.Parse(last, CultureInfo.InvariantCulture) : null;

    /// <summary>Records that a repair begins now.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void OnRepair() => markers.Write(Marker.DivergenceRepair, $"{clock.GetUtcNow():O}");
}
