using Netcd.Backup.Catalog;

namespace Netcd.Backup.Recording;

/// <summary>Revisions that a timeline was meant to restore, and may not.</summary>
/// <param name="Timeline">The timeline.</param>
/// <param name="Cause">One of the constants.</param>
/// <param name="First">The revision of its last full copy.</param>
/// <param name="Last">The revision at which the loss was found.</param>
internal sealed record BackupLoss(TimelineId Timeline, string Cause, long First, long Last)
{
    public const string MissingFile = "missing file";
    public const string DamagedFile = "damaged file";
    public const string ArchivedFile = "archived file";
    public const string OtherData = "wrong data";
}
