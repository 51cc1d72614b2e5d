using System.Globalization;
using Netcd.Core.Bootstrap;
using Netcd.Storage.Disk;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Allows one repair of different keys in a day. A member that differs again has a cause that a repair does not remove,
/// and each repair keeps another database on its disk. All calls block on the disk.
/// </summary>
/// <remarks>
/// <c>member/divergence-repair</c> has the time of the last repair. After a denial, it also has the index of that
/// difference, so that the member still stays out when it is restarted on a later day.
/// </remarks>
internal sealed class DivergenceRepairLimit(IDisk disk, string dataDirectory, TimeProvider clock)
{
    private static readonly TimeSpan Period = TimeSpan.FromDays(1);

    private readonly SideFile _file = new(disk, dataDirectory, "divergence-repair");

    /// <summary>The file that an operator deletes to allow another repair.</summary>
    public string Path => _file.Path;

    /// <summary>Returns whether the difference at an index may be repaired, and records a denial.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public bool Allows(ulong index)
    {
        string[] lines = _file.Read();
        string difference = index.ToString(CultureInfo.InvariantCulture);

        // A repair in the future, after the clock was set back, counts as a recent one.
        if (lines is [] || (!HasDenied(index) && clock.GetUtcNow() - ReadLast() >= Period))
        {
            return true;
        }

        _file.Write([lines[0], difference]);
        return false;
    }

    /// <summary>Returns whether the repair of the difference at an index was denied.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public bool HasDenied(ulong index) => _file.Read().Skip(1).Contains(index.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns when the last repair began, or null if there was none.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public DateTimeOffset? ReadLast() =>
        DateTimeOffset.TryParse(_file.Read().FirstOrDefault(), CultureInfo.InvariantCulture, out DateTimeOffset last)
            ? last
            : null;

    /// <summary>Records that a repair begins now.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void OnRepair() => _file.Write([clock.GetUtcNow().ToString("O", CultureInfo.InvariantCulture)]);
}
