using Netcd.Backup.Catalog;
using Netcd.Client;
using Netcd.Diagnosis.Sharing;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Past;

/// <summary>
/// Tells the backups of two clusters with the same IDs apart by when they reached their revisions. That works even if
/// no key is left to compare. It asks the member that has recorded the backup, so that both times are of one clock.
/// </summary>
internal sealed class BackupClockCheck(EtcdClient client)
{
    /// <summary>A member's times are about a second late, or more if it was paused.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(4);

    /// <summary>Keys that agree are evidence for the backup, which only a larger difference outweighs.</summary>
    private static readonly TimeSpan ToleranceWithWitness = TimeSpan.FromMinutes(1);

    /// <summary>A member thins out older times.</summary>
    private static readonly TimeSpan ExactPeriod = TimeSpan.FromHours(8);

    /// <summary>Returns the evidence that the backup is of another cluster, or null.</summary>
    /// <param name="newest">The chain with which the backup ends.</param>
    /// <param name="change">A change in the backup with its time, or null.</param>
    /// <param name="hasWitness">Whether the backup has been compared with any key of the cluster.</param>
    public async Task<string?> FindMismatchAsync(
        Chain newest, (long Revision, DateTimeOffset Time)? change, bool hasWitness)
    {
        ulong member = newest.Timeline.MemberId;
        if (member == 0 || await AskAsync(member, newest.LastRevision, change?.Revision ?? 0)
            is not { RevisionUnixMilliseconds: [var atEnd, var atChange] } report)
        {
            return null;
        }

        // A member has times only for the revisions that it has reached since it started.
        long started = report.Events?.Events.LastOrDefault(it => it.Kind == "start" && it.MemberId == member)
            ?.UnixMilliseconds ?? 0;
        if (atEnd > 0 && newest.End.ToUnixTimeMilliseconds() < started)
        {
            return Describe(newest.LastRevision, newest.End, TimeOf(atEnd));
        }

        return change is var (revision, recorded) && atChange > 0
            && TimeOf(report.UnixMilliseconds) - TimeOf(atChange) < ExactPeriod
            && (recorded - TimeOf(atChange)).Duration() > (hasWitness ? ToleranceWithWitness : Tolerance)
            ? Describe(revision, recorded, TimeOf(atChange))
            : null;
    }

    private static DateTimeOffset TimeOf(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);

    private static string Describe(long revision, DateTimeOffset recorded, DateTimeOffset reached) =>
        $"it has revision {revision} at {BackupTime.Show(recorded)}, but the cluster reached that at "
        + BackupTime.Show(reached);

    private async Task<MemberReport?> AskAsync(ulong member, params long[] revisions)
    {
        try
        {
            return await client.InspectAsync(
                new() { MemberId = member, SkipMetrics = true, WithEvents = true, Revisions = { revisions } })
                .IfOfferedAsync();
        }
        catch (RpcException)
        {
            // The member may have been removed or be down, and its backup is still good.
            return null;
        }
    }
}
