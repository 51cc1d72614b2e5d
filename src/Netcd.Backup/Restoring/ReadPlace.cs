using Netcd.Backup.Catalog;

namespace Netcd.Backup.Restoring;

/// <summary>How far a reader has come.</summary>
/// <param name="followsLog">
/// Whether the reader needs every entry of one Raft log, as a restore of leases and users does. Otherwise, it needs
/// only every revision, which also continues across a restart.
/// </param>
internal sealed class ReadPlace(bool followsLog)
{
    public bool FollowsLog => followsLog;

    /// <summary>The timeline of the last file that was used, or null before the first.</summary>
    public TimelineId? Timeline { get; set; }

    public long Position { get; set; }

    /// <summary>The revision. Every cluster begins without keys at revision 1.</summary>
    public long Revision { get; set; } = 1;

    /// <summary>Returns whether a change, or the end of a segment, is still to come.</summary>
    public bool IsBefore(long position, long revision) => followsLog ? Position < position : Revision < revision;

    public void MoveTo(TimelineId timeline, long position, long revision) =>
        (Timeline, Position, Revision) = (timeline, position, revision);
}
